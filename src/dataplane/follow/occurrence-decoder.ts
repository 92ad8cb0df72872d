import { hash } from 'node:crypto';
import type { ListedFile } from '../../render/protocol/outputs.js';
import { inPool } from '../../util/pool.js';
import { type Publication, publicationOf } from '../publish/publication.js';
import { type OccurrenceIndex, parseFiles } from '../publish/published-occurrence.js';

const CONCURRENT_LOADS = 8;

interface DecodedFile extends ListedFile {
  readonly blocks: readonly string[];
}

interface DecodedPart {
  /** Whole files, or a single slice of a large file. */
  readonly files: readonly DecodedFile[];
  readonly startsFile: boolean;
  readonly endsFile: boolean;
}

/** Whole files, keyed by the digests of the parts that hold them. */
type Groups = ReadonlyMap<string, readonly DecodedFile[]>;

const MISALIGNED = 'the parts in the index do not form a list of files; restart the leader to publish them again';

/**
 * Turns indexes into publications, and fetches and parses only new parts. It holds the last decoded occurrence and the
 * parts of the one in progress. A publication is valid until another call succeeds.
 */
export class OccurrenceDecoder {
  readonly #parts = new Map<string, DecodedPart>();
  readonly #unalignedParts = new Map<string, Buffer>();
  readonly #files = new Map<string, DecodedFile>();
  #groups: Groups = new Map();
  #version: string | undefined;

  /** @param twin A part that it holds is shared with it, and not fetched. */
  constructor(
    private readonly fetch: (digest: string, index: OccurrenceIndex) => Promise<Buffer>,
    private readonly twin?: OccurrenceDecoder,
  ) {}

  async decode(index: OccurrenceIndex): Promise<Publication> {
    if (!index.aligned) return this.#decodeUnaligned(index);
    this.#unalignedParts.clear();
    const parts = await cached(this.#parts, index, (digest) => this.#load(digest, index));
    const groups = groupsOf(index, parts);
    const added = filesOnlyIn(groups, this.#groups);
    const dropped = filesOnlyIn(this.#groups, groups);
    this.#assertDistinct(added, dropped);
    for (const { name } of dropped) this.#files.delete(name);
    for (const file of added) this.#files.set(file.name, file);
    const removed = dropped.map(({ name }) => name).filter((name) => !this.#files.has(name));
    const base = this.#version;
    const version = index.digest;
    this.#groups = groups;
    this.#version = version;
    return {
      list: (since) =>
        Promise.resolve(
          since !== undefined && since === base
            ? { version, files: added.map(withoutText), removed }
            : { version, files: [...this.#files.values()].map(withoutText) },
        ),
      texts: (names) => Promise.resolve(names.map((name) => this.#files.get(name)?.blocks ?? [])),
    };
  }

  async #load(digest: string, index: OccurrenceIndex): Promise<DecodedPart> {
    const shared = this.twin === undefined ? undefined : this.twin.#parts.get(digest);
    return shared ?? decodePart(await this.fetch(digest, index));
  }

  #assertDistinct(added: readonly DecodedFile[], dropped: readonly DecodedFile[]): void {
    const freed = new Set(dropped.map(({ name }) => name));
    const seen = new Set<string>();
    for (const { name } of added) {
      const isKept = this.#files.has(name) && !freed.has(name);
      if (isKept || seen.has(name)) throw new Error(`the file ${name} is listed twice`);
      seen.add(name);
    }
  }

  async #decodeUnaligned(index: OccurrenceIndex): Promise<Publication> {
    const parts = await cached(this.#unalignedParts, index, (digest) => this.fetch(digest, index));
    const files = parseFiles(Buffer.concat(parts).toString('utf8'));
    this.#reset();
    return publicationOf(files);
  }

  #reset(): void {
    this.#parts.clear();
    this.#files.clear();
    this.#groups = new Map();
    this.#version = undefined;
  }
}

/** Evicts before it loads, so that failed attempts do not accumulate parts. A retry keeps what was already loaded. */
async function cached<T>(
  cache: Map<string, T>,
  { parts }: OccurrenceIndex,
  load: (digest: string) => Promise<T>,
): Promise<T[]> {
  const wanted = new Set(parts);
  for (const digest of cache.keys()) if (!wanted.has(digest)) cache.delete(digest);
  const missing = [...wanted].filter((digest) => !cache.has(digest));
  await inPool(missing, CONCURRENT_LOADS, async (digest) => void cache.set(digest, await load(digest)));
  return parts.map((digest) => cache.get(digest) as T);
}

/** Completes a part to a JSON array. File content cannot imitate either pattern, because its quotes are escaped. */
function decodePart(part: Buffer): DecodedPart {
  const json = part.toString('utf8');
  if (json === '[]') return { files: [], startsFile: true, endsFile: true };
  const startsFile = /^[[,]\{"name":"/.test(json);
  const endsFile = /"sensitive":(true|false)\}\]?$/.test(json.slice(-20));
  const opened = startsFile ? `[${json.slice(1)}` : `[{"name":"","text":"${json}`;
  const bracket = json.endsWith(']') ? '' : ']';
  const files = parseFiles(opened + (endsFile ? bracket : '","sensitive":true}]'));
  if (!(startsFile && endsFile) && files.length !== 1) throw new Error(MISALIGNED);
  return {
    files: files.map(({ name, text, sensitive }) => ({
      name,
      sensitive,
      digest: hash('sha256', text),
      blocks: [text],
    })),
    startsFile,
    endsFile,
  };
}

function groupsOf(index: OccurrenceIndex, parts: readonly DecodedPart[]): Groups {
  const groups = new Map<string, readonly DecodedFile[]>();
  let from = 0;
  for (const [at, { files, startsFile, endsFile }] of parts.entries()) {
    if (startsFile !== (at === from)) throw new Error(MISALIGNED);
    if (!endsFile) continue;
    const key = hash('sha256', index.parts.slice(from, at + 1).join());
    groups.set(key, startsFile ? files : [joinSlices(parts.slice(from, at + 1), key)]);
    from = at + 1;
  }
  if (from < parts.length) throw new Error(MISALIGNED);
  return groups;
}

/** The first slice has the name, and the last one has `sensitive`. */
function joinSlices(parts: readonly DecodedPart[], digest: string): DecodedFile {
  const slices = parts.flatMap(({ files }) => files);
  const blocks = slices.flatMap((slice) => slice.blocks);
  return { name: slices[0]?.name ?? '', sensitive: slices.at(-1)?.sensitive ?? true, digest, blocks };
}

function filesOnlyIn(groups: Groups, others: Groups): readonly DecodedFile[] {
  return [...groups].flatMap(([key, files]) => (others.has(key) ? [] : files));
}

function withoutText({ name, digest, sensitive }: DecodedFile): ListedFile {
  return { name, digest, sensitive };
}
