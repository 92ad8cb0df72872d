import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { dirname } from 'node:path/posix';
import { Map as PersistentMap, Set as PersistentSet } from 'immutable';
import { MAIN_FILE } from '../../config/render-config.js';
import type { Server } from './backend.js';
import { type CrtList, filesOf, parseCrtList } from './crt-list.js';
import { type Features, featuresOf } from './features.js';
import { type FileUse, isTlsFile } from './file-uses.js';
import { loadConfig, type LoadedConfig } from './loaded-config.js';
import type { Line, Section, Sections } from './sections.js';
import { spareCheckSockets } from './server-limits.js';
import { storeKey } from './tls-store.js';

/** The text of a file of the output, or undefined if there is none. */
export type ReadFile = (name: string) => string | undefined;

/** What one HAProxy worker runs, and how the published files differ from it. */
export interface LiveState {
  readonly features: Features;
  readonly config: LoadedConfig;
  /** By title, the backends that were created at runtime, without servers. Undefined for a loaded one that was deleted. */
  readonly definitions: PersistentMap<string, Section | undefined>;
  /** The titles of backends that were removed from the file. They take no new requests. */
  readonly unpublished: PersistentSet<string>;
  /** The last version of haproxy.cfg whose backends are exactly those that take requests. */
  readonly applied: Sections;
  /** For each backend that was updated, the version of the section whose servers are in service. */
  readonly backends: PersistentMap<Section, Section>;
  /** Servers in maintenance that are not deleted yet, by backend name. */
  readonly draining: PersistentMap<string, ReadonlyMap<string, Server>>;
  /** Servers, as `backend/name`, that count as disabled but stay enabled because a running rule still selects them. */
  readonly retained: ReadonlySet<string>;
  /** Last resorts, as `backend/name`, that count as in service but are disabled because their backend is held. */
  readonly suspended: ReadonlySet<string>;
  /** How many more servers with a health check the worker can take. */
  readonly spareSockets: number;
  /** The text of each map, in the order of first use in the configuration. */
  readonly maps: ReadonlyMap<string, string>;
  readonly crtLists: ReadonlyMap<string, CrtList>;
  /** The `storeKey` of each file in HAProxy's TLS store. */
  readonly tlsStore: PersistentSet<string>;
  /** The digests of the loaded files that cannot be updated, such as CA files. */
  readonly digests: PersistentMap<string, string>;
  /** Files that a dynamic server has used. They stay in the store, because the server may still be draining. */
  readonly serverFiles: PersistentSet<string>;
  /** Directories of the output from which TLS files were loaded by name. */
  readonly tlsDirectories: ReadonlySet<string>;
  /** The sections of the published haproxy.cfg. */
  readonly desired: Sections;
  /** Those of them whose servers could not be updated. */
  readonly pendingBackends: ReadonlySet<Section>;
  /** Other published files that are not applied. Undefined stands for a removed file. */
  readonly pending: PersistentMap<string, string | undefined>;
}

/** The state of a worker that has just loaded an output. Reads the files that it uses, except certificates. */
export function initialState(read: ReadFile, version?: string, maxconn = Infinity): LiveState {
  const text = read(MAIN_FILE);
  if (text === undefined) throw new Error(`${MAIN_FILE} cannot be read`);
  const config = loadConfig(text);
  const uses = [...config.uses].flatMap(([name, kinds]) => [...kinds].map((kind): FileUse => ({ name, kind })));
  const maps = new Map<string, string>();
  const crtLists = new Map<string, CrtList>();
  for (const use of uses) {
    const content = isTlsFile(use) || use.kind === 'other' ? undefined : read(use.name);
    if (content === undefined) continue;
    if (use.kind === 'crt-list') crtLists.set(use.name, parseCrtList(content));
    else maps.set(use.name, content);
  }
  const listed = [...crtLists.values()].flatMap(({ entries }) => entries.flatMap(filesOf));
  const tlsFiles = [...uses.filter(isTlsFile), ...listed];
  const fixed = [...uses, ...listed].filter(
    ({ kind }) => kind === 'ca-file' || kind === 'crl-file' || kind === 'other',
  );
  const digests = [...new Set(fixed.map(({ name }) => name))].map((name) => [name, digestOf(read(name))] as const);
  return {
    features: featuresOf(version),
    config,
    definitions: PersistentMap(),
    unpublished: PersistentSet(),
    applied: config.sections,
    digests: PersistentMap(digests),
    backends: PersistentMap(),
    draining: PersistentMap(),
    retained: new Set(),
    suspended: new Set(),
    spareSockets: spareCheckSockets(maxconn),
    maps,
    crtLists,
    tlsStore: PersistentSet(tlsFiles.map(storeKey)),
    serverFiles: PersistentSet(),
    tlsDirectories: new Set(tlsFiles.map(({ name }) => dirname(name))),
    desired: config.sections,
    pendingBackends: new Set(),
    pending: PersistentMap(),
  };
}

/** A file that cannot be read counts as missing, and a change that needs it leads to a reload. */
export function readerOf(directory: string): ReadFile {
  return (name) => {
    if (isAbsolute(name) || name.split('/').includes('..')) return undefined;
    try {
      return readFileSync(join(directory, name), 'utf8');
    } catch {
      return undefined;
    }
  };
}

export function digestOf(text: string | undefined): string {
  return text === undefined ? '' : hash('sha256', text);
}

/** The section from which the worker created a proxy, if it has that proxy. */
export function definitionOf({ config, definitions }: LiveState, title: string): Section | undefined {
  return definitions.has(title) ? definitions.get(title) : config.byTitle.get(title);
}

/** Undefined if it depends on a conditional block. */
export function inheritedBy({ config, definitions }: LiveState, definition: Section): readonly Line[] | undefined {
  return definitions.has(definition.title)
    ? config.profiles.get(definition.from ?? '')
    : config.inherited.get(definition);
}

export function withDraining(state: LiveState, backend: string, servers: ReadonlyMap<string, Server>): LiveState {
  const { draining } = state;
  return { ...state, draining: servers.size > 0 ? draining.set(backend, servers) : draining.delete(backend) };
}
