import { type FileUse, fileUses } from './file-uses.js';
import { declaredOrders, earlyMaps, type MapOrder } from './map-order.js';
import {
  byTitle,
  inheritsImplicitly,
  type Line,
  linesOf,
  type Section,
  type Sections,
  splitSections,
} from './sections.js';

export interface TlsBind {
  /** Its `crt` and `crt-list` arguments in order. */
  readonly sources: readonly FileUse[];
  readonly strictSni: boolean;
}

/** What a worker took from haproxy.cfg at startup. It does not change until the next reload. */
export interface LoadedConfig {
  readonly sections: Sections;
  readonly byTitle: ReadonlyMap<string, Section>;
  /** The directives that each section inherits from `defaults`. Absent if that depends on a conditional block. */
  readonly inherited: ReadonlyMap<Section, readonly Line[]>;
  /** The directives of each named `defaults` section, including inherited ones. */
  readonly profiles: ReadonlyMap<string, readonly Line[] | undefined>;
  /** For each proxy without `from`, the title of the `defaults` section above it. */
  readonly parents: ReadonlyMap<string, string | undefined>;
  /** False if HAProxy discards its `defaults` sections, or if a conditional block spans sections. */
  readonly allowsDynamicBackends: boolean;
  /** By file name, in order of first use. */
  readonly uses: ReadonlyMap<string, ReadonlySet<FileUse['kind']>>;
  /** The sections that use each file. */
  readonly users: ReadonlyMap<string, ReadonlySet<Section>>;
  /** The backends that have a `use-server` rule, by name. */
  readonly selecting: ReadonlyMap<string, Section>;
  /** The `crt` files of `default-server` lines. HAProxy has loaded one only if a server uses it. */
  readonly defaultCertificates: ReadonlySet<string>;
  readonly mapOrders: ReadonlyMap<string, MapOrder>;
  readonly earlyMaps: ReadonlySet<string>;
  readonly binds: readonly TlsBind[];
  /** A directive that makes HAProxy's names for TLS files differ from their names in the output. */
  readonly pathDirective: string | undefined;
  /** A worker collects a command and its payload in one buffer. `tune.maxrewrite` does not apply to it. */
  readonly maxCommandBytes: number;
}

/** Most backends name no file, and need no parsing. */
const MAY_USE_FILES = /map\w*\(|crt|file\s|-f\s/;
const USE_SERVER = /\n[ \t]*use-server[ \t]/;
const PATH_DIRECTIVES = ['crt-base', 'ca-base', 'default-path', 'crt-store'];
const DEFAULT_BUFSIZE = 16_384;
/** HAProxy 3.4 limits payloads separately, to 128 kB by default, whatever the size of its buffers. */
const MAX_COMMAND_BYTES = 65_536;

export function loadConfig(text: string): LoadedConfig {
  const sections = splitSections(text);
  const uses = new Map<string, Set<FileUse['kind']>>();
  const users = new Map<string, Set<Section>>();
  const binds: TlsBind[] = [];
  const defaultCertificates = new Set<string>();
  const globals = new Map<string | undefined, string | undefined>();
  for (const section of sections) {
    const isGlobal = section.keyword === 'global' || section.keyword === 'crt-store';
    if (!isGlobal && !MAY_USE_FILES.test(section.text)) continue;
    for (const { words } of linesOf(section)) {
      if (isGlobal) globals.set(words[0], words[1]);
      const found = fileUses(words);
      for (const { name, kind } of found) uses.getOrInsert(name, new Set()).add(kind);
      for (const { name } of found) users.getOrInsert(name, new Set()).add(section);
      const sources = found.filter(({ kind }) => kind === 'cert' || kind === 'crt-list');
      if (words[0] === 'default-server') for (const { name } of sources) defaultCertificates.add(name);
      if (words[0] === 'bind' && sources.length > 0) binds.push({ sources, strictSni: words.includes('strict-sni') });
    }
  }
  const bufsize = bytesOf(globals.get('tune.bufsize')) ?? DEFAULT_BUFSIZE;
  const payloadSize = bytesOf(globals.get('tune.cli.max-payload-size')) ?? Infinity;
  const { hasConditionalSections, ...defaults } = resolveDefaults(sections);
  return {
    sections,
    byTitle: byTitle(sections),
    ...defaults,
    allowsDynamicBackends: !hasConditionalSections && !globals.has('tune.defaults.purge'),
    uses,
    users,
    selecting: new Map(sections.filter(({ text }) => USE_SERVER.test(text)).map((section) => [section.name, section])),
    defaultCertificates,
    mapOrders: declaredOrders(sections),
    earlyMaps: earlyMaps(sections),
    binds,
    pathDirective: PATH_DIRECTIVES.find((directive) => globals.has(directive)),
    maxCommandBytes: Math.min(bufsize, payloadSize, MAX_COMMAND_BYTES),
  };
}

function bytesOf(size = ''): number | undefined {
  const [, amount, unit = ''] = /^(\d+)([km]?)$/.exec(size.toLowerCase()) ?? [];
  return amount === undefined ? undefined : Number(amount) * 1024 ** ['', 'k', 'm'].indexOf(unit);
}

type Inheritance = Pick<LoadedConfig, 'inherited' | 'profiles' | 'parents'> & {
  readonly hasConditionalSections: boolean;
};

function resolveDefaults(sections: Sections): Inheritance {
  const inherited = new Map<Section, readonly Line[]>();
  const profiles = new Map<string, readonly Line[] | undefined>();
  let last: readonly Line[] | undefined = [];
  const parents = new Map<string, string | undefined>();
  let parent: string | undefined;
  let hasConditionalSections = false;
  let depth = 0;
  for (const section of sections) {
    const isDefaults = section.keyword === 'defaults';
    const { from } = section;
    if (isDefaults) parent = section.title;
    if (inheritsImplicitly(section)) parents.set(section.title, parent);
    hasConditionalSections ||= depth > 0;
    let lines: readonly Line[] | undefined = isDefaults ? [] : last;
    if (from !== undefined) lines = profiles.get(from);
    if (depth > 0) lines = undefined;
    if (isDefaults) {
      last = lines && [...lines, ...linesOf(section)];
      profiles.set(section.name, last);
    } else if (lines !== undefined) inherited.set(section, lines);
    for (const word of section.text.match(/\n[ \t]*\.(if|endif)\b/g) ?? []) depth += word.endsWith('.if') ? 1 : -1;
  }
  return { inherited, profiles, parents, hasConditionalSections };
}
