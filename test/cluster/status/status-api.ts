import type { ApiCall } from '../../../src/cluster/client/api-client.js';
import { ApiError } from '../../../src/cluster/client/api-error.js';
import type { ObjectChange } from '../../../src/render/protocol/objects.js';

export const MANAGER = 'rendergate.test';

export interface Body {
  readonly metadata: { readonly name: string; readonly uid?: string; readonly resourceVersion?: string };
  readonly status?: Readonly<Record<string, unknown>>;
}

/** Custom resources whose status we alone own, as far as the writer can see of an API server. */
export class StatusApi {
  readonly calls: ApiCall[] = [];
  readonly objects = new Map<string, { uid: string; version: number; status: object | undefined }>();
  /** Errors of the next calls, the first first; undefined: none. */
  faults: (Error | undefined)[] = [];
  #version = 10;

  json = <T>(call: ApiCall): Promise<T> => {
    this.calls.push(call);
    const fault = this.faults.shift();
    if (fault !== undefined) return Promise.reject(fault);
    const { metadata, status } = call.body as Body;
    const held = this.objects.get(metadata.name);
    if (held === undefined) return Promise.reject(new ApiError(404, 'not found'));
    if (metadata.resourceVersion !== undefined && metadata.resourceVersion !== String(held.version))
      return Promise.reject(new ApiError(409, 'the object has been modified'));
    if (JSON.stringify(status) !== JSON.stringify(held.status))
      Object.assign(held, { version: ++this.#version, status });
    return Promise.resolve(this.#object(metadata.name) as T);
  };

  add(name: string, status?: object): ObjectChange {
    this.objects.set(name, { uid: `uid-${++this.#version}`, version: this.#version, status });
    return this.change(name);
  }

  change(name: string): ObjectChange {
    return { alias: 'sites', namespace: 'shop', name, text: JSON.stringify(this.#object(name)) };
  }

  /** Somebody else writes over what we own. */
  overwrite(name: string, status: object): ObjectChange {
    Object.assign(this.objects.get(name) ?? {}, { status, version: ++this.#version });
    return this.change(name);
  }

  #object(name: string): object {
    const { uid = '', version = 0, status } = this.objects.get(name) ?? {};
    const names = Object.fromEntries(Object.keys(status ?? {}).map((key) => [`f:${key}`, {}]));
    const own = { manager: MANAGER, operation: 'Apply', subresource: 'status', fieldsV1: { 'f:status': names } };
    const managedFields = status === undefined ? [] : [own];
    return { metadata: { name, uid, resourceVersion: String(version), managedFields }, status };
  }
}
