import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import * as z from 'zod';
import type { EndpointSlice } from '../../cluster/client/endpoint-slices.js';
import type { ClusterSink } from '../../cluster/cluster.js';
import type { ListedPart, ObjectChange } from '../../render/protocol/objects.js';

/** The IP addresses that serve, by NAMESPACE/SERVICE, and those of all its Services by NAMESPACE. */
export type EndpointTable = ReadonlyMap<string, ReadonlySet<string>>;

interface LabelledSlice extends EndpointSlice {
  readonly metadata?: { readonly labels?: Readonly<Record<string, string>> };
}

/** One row for each EndpointSlice: namespace, Service and addresses. */
const rowsSchema = z.array(z.tuple([z.string(), z.string(), z.array(z.string())]));
/** A server packs its table at most this often, however many followers ask. */
const REPACK_MS = 250;

/** Keeps a server's EndpointTable straight from its watch, so that it needs neither the render thread nor the checker. */
export class EndpointIndex implements ClusterSink {
  /** The JSON of each row, by the slice's NAMESPACE/NAME. */
  readonly #rows = new Map<string, string>();
  #hasChanged = true;
  #version = '';
  #versionAt = -Infinity;
  #packed: Promise<Buffer> | undefined;

  /** @param alias The watch of EndpointSlices. */
  constructor(readonly alias: string) {}

  /** Changes with the table. */
  version(): string {
    if (this.#hasChanged && performance.now() >= this.#versionAt + REPACK_MS) {
      this.#hasChanged = false;
      this.#version = randomUUID();
      this.#versionAt = performance.now();
      this.#packed = undefined;
    }
    return this.#version;
  }

  /** Has every change that came before the call. */
  async packed(): Promise<Buffer> {
    const outdated = this.#hasChanged ? this.#version : undefined;
    while (this.version() === outdated) await delay(Math.max(1, this.#versionAt + REPACK_MS - performance.now()));
    return (this.#packed ??= promisify(gzip)(`[${[...this.#rows.values()].join()}]`));
  }

  listed({ alias, namespace }: ListedPart, changes: readonly ObjectChange[]): void {
    if (alias !== this.alias) return;
    for (const key of this.#rows.keys()) {
      if (namespace === undefined || key.startsWith(`${namespace}/`)) this.#rows.delete(key);
    }
    this.#hasChanged = true;
    this.changed(changes);
  }

  changed(changes: readonly ObjectChange[]): void {
    for (const { alias, namespace, name, text } of changes) {
      if (alias !== this.alias) continue;
      const key = `${namespace}/${name}`;
      const row = text === undefined ? undefined : rowOf(namespace, JSON.parse(text) as LabelledSlice);
      this.#hasChanged ||= row !== this.#rows.get(key);
      if (row === undefined) this.#rows.delete(key);
      else this.#rows.set(key, row);
    }
  }
}

/** A terminating Pod that still serves keeps its address, as in the shipped templates. */
function rowOf(namespace: string, { metadata, endpoints }: LabelledSlice): string {
  const serving = (endpoints ?? []).filter(
    ({ conditions = {} }) => conditions.ready !== false || (conditions.serving ?? conditions.terminating) === true,
  );
  const service = metadata?.labels?.['kubernetes.io/service-name'] ?? '';
  return JSON.stringify([namespace, service, serving.flatMap(({ addresses }) => addresses?.[0] ?? [])]);
}

export async function unpackEndpoints(packed: Buffer): Promise<EndpointTable> {
  const rows = rowsSchema.parse(JSON.parse((await promisify(gunzip)(packed)).toString()));
  const table = new Map<string, Set<string>>();
  for (const [namespace, service, addresses] of rows) {
    for (const key of [namespace, `${namespace}/${service}`]) {
      const known = table.get(key) ?? new Set();
      for (const address of addresses) known.add(address);
      table.set(key, known);
    }
  }
  return table;
}
