// The template of an Ingress or route writes the `server` lines, but their addresses come from EndpointSlices.
import { ENDPOINTS_COMMENT } from '../../config/shipped-contract.js';
import type { FlatFile } from '../../render/protocol/outputs.js';
import { ANY, valuesAt } from '../../store/json-path.js';
import type { Mapping } from './api.js';
import type { EditorObject } from './manifests.js';

/** The address of a server, without its brackets and port. */
const SERVER = /^\s+server \S+ (?:\[([\da-f:.]+)]|([\d.]+))(?::\d+)?(?:\s|$)/i;

interface Slice {
  readonly object: number;
  /** As `NAMESPACE/NAME`. */
  readonly service: string;
}

/** Maps each `server` line to the EndpointSlices among the objects that have its address. */
export function endpointMappings(files: readonly FlatFile[], objects: readonly EditorObject[]): Mapping[] {
  const slices = slicesByAddress(objects);
  return files
    .filter(({ sensitive }) => !sensitive)
    .flatMap(({ name: output, text }) => {
      // A Pod can belong to several Services. The shipped templates say which one a backend uses.
      let service: string | undefined;
      return text.split('\n').flatMap((content, index) => {
        service = /^\S/.test(content) ? undefined : (ENDPOINTS_COMMENT.exec(content)?.[1] ?? service);
        const [, ipv6, address = ipv6 ?? ''] = SERVER.exec(content) ?? [];
        const found = slices
          .get(address.toLowerCase())
          ?.filter((slice) => slice.service === (service ?? slice.service));
        return found?.map(({ object }) => ({ output, line: index + 1, object })) ?? [];
      });
    });
}

function slicesByAddress(objects: readonly EditorObject[]): ReadonlyMap<string, readonly Slice[]> {
  const slices = new Map<string, Slice[]>();
  for (const [object, { kind, namespace, text }] of objects.entries()) {
    if (kind !== 'EndpointSlice') continue;
    const value: unknown = JSON.parse(text);
    const [name] = valuesAt(value, ['metadata', 'labels', 'kubernetes.io/service-name']);
    const service = `${namespace || 'default'}/${String(name)}`;
    for (const address of valuesAt(value, ['endpoints', ANY, 'addresses', ANY]))
      slices.getOrInsert(String(address).toLowerCase(), []).push({ object, service });
  }
  return slices;
}
