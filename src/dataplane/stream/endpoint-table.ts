import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual, promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import * as z from 'zod';
import type { ClusterSink } from '../../cluster/cluster.js';
import type { ListedPart, ObjectChange } from '../../render/protocol/objects.js';
import { changedAddresses, sliceAddresses, type SliceAddresses, stateIn } from './slice-addresses.js';
import type { WithdrawalLog } from './withdrawal-log.js';

/** The IP addresses that serve, by NAMESPACE/SERVICE, and those of all its Services by NAMESPACE. */
export type EndpointTable = ReadonlyMap<string, ReadonlySet<string>>;

/** One row for each EndpointSlice: namespace, Service and addresses. */
const rowsSchema = z.array(z.tuple([z.string(), z.string(), z.array(z.string())]));
/** A server packs its table at most this often, however many followers ask. */
const REPACK_MS = 250;

/** Keeps a server's EndpointTable straight from its watch, so that it needs neither the render thread nor the checker. */
export class EndpointIndex implements ClusterSink {
  /** By the slice's NAMESPACE/NAME. */
  readonly #slices = new Map<string, SliceAddresses>();
  readonly #byService = new Map<string, readonly SliceAddresses[]>();
  #hasChanged = true;
  #version = '';
  #versionAt = -Infinity;
  #packed: Promise<Buffer> | undefined;

  /** @param alias The watch of EndpointSlices. */
  constructor(
    readonly alias: string,
    readonly withdrawals?: WithdrawalLog,
  ) {}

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
    return (this.#packed ??= promisify(gzip)(JSON.stringify([...this.#slices.values()].map(rowOf))));
  }

  listed({ alias, namespace }: ListedPart, changes: readonly ObjectChange[]): void {
    if (alias !== this.alias) return;
    this.changed(changes);
    const listed = new Set(changes.map(keyOf));
    for (const [key, slice] of this.#slices) {
      const isCovered = namespace === undefined || slice.namespace === namespace;
      if (isCovered && !listed.has(key)) this.#replace(key, undefined);
    }
  }

  changed(changes: readonly ObjectChange[]): void {
    for (const change of changes) {
      const { alias, namespace, text } = change;
      if (alias !== this.alias) continue;
      this.#replace(keyOf(change), text === undefined ? undefined : sliceAddresses(namespace, text));
    }
  }

  #replace(key: string, slice: SliceAddresses | undefined): void {
    const before = this.#slices.get(key);
    if (isDeepStrictEqual(before, slice)) return;
    this.#hasChanged = true;
    if (slice === undefined) this.#slices.delete(key);
    else this.#slices.set(key, slice);

    if (before && slice && serviceOf(before) === serviceOf(slice)) {
      this.#replaceInService(serviceOf(slice), before, slice);
      return;
    }
    if (before) this.#replaceInService(serviceOf(before), before, undefined);
    if (slice) this.#replaceInService(serviceOf(slice), undefined, slice);
  }

  /** An address can be in several slices of its Service, as when it moves from one to another. */
  #replaceInService(service: string, before: SliceAddresses | undefined, after: SliceAddresses | undefined): void {
    const slices = (this.#byService.get(service) ?? []).filter((slice) => slice !== before);
    if (after !== undefined) slices.push(after);
    if (slices.length === 0) this.#byService.delete(service);
    else this.#byService.set(service, slices);

    for (const address of changedAddresses(before, after)) {
      this.withdrawals?.record(service, address, stateIn(slices, address));
    }
  }
}

function keyOf({ namespace, name }: ObjectChange): string {
  return `${namespace}/${name}`;
}

function serviceOf({ namespace, service }: SliceAddresses): string {
  return `${namespace}/${service}`;
}

function rowOf({ namespace, service, states }: SliceAddresses): z.infer<typeof rowsSchema>[number] {
  return [namespace, service, [...states.keys()]];
}

export async function unpackEndpoints(packed: Buffer): Promise<EndpointTable> {
  const rows = rowsSchema.parse(JSON.parse((await promisify(gunzip)(packed)).toString()));
  const table = new Map<string, Set<string>>();
  for (const [namespace, service, addresses] of rows) {
    for (const key of [namespace, `${namespace}/${service}`]) {
      const known = table.getOrInsertComputed(key, () => new Set());
      for (const address of addresses) known.add(address);
    }
  }
  return table;
}
