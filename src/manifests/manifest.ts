import { isRecord } from '../util/is-record.js';
import { findDefect, MAX_CHARACTERS, MAX_NODES, type Budget } from './manifest-defect.js';
import { lineFinder } from './manifest-place.js';
import type { FieldPath, ManifestProblem } from './manifest-problem.js';
import {
  DUPLICATE_KEY,
  loadJson,
  loadYaml,
  splitDocuments,
  splitJsonStream,
  type DocumentText,
} from './manifest-text.js';

/** One Kubernetes object of a manifest file. */
export interface ManifestObject {
  readonly apiVersion: string;
  readonly kind: string;
  /** Empty if the manifest has none. The caller, which knows whether the kind is namespaced, applies the default. */
  readonly namespace: string;
  readonly name: string;
  /** The object as JSON, keys in the order of the file. */
  readonly text: string;
  /** The line on which the object begins, counted from 1. */
  readonly line: number | undefined;
  /** Has values that are encrypted with SOPS. */
  readonly encrypted?: true;
  /** The object as written, and the lines of its fields. Set with the option `offline`. */
  readonly source?: { readonly value: Mapping; readonly lineOf: (path: FieldPath) => number };
}

export interface ManifestResult {
  /** The valid objects in file order. A problem in one document does not drop the others. */
  readonly objects: readonly ManifestObject[];
  readonly problems: readonly ManifestProblem[];
}

export interface ManifestOptions {
  /**
   * Also returns objects that have only `generateName`, with an empty name, so that their creation can be reviewed.
   * By default they are skipped: each creation gives a new name, so the manifest identifies no stored object.
   */
  readonly nameless?: boolean;
  /** Kinds for which this returns false may have duplicate keys. By default every kind is watched. */
  readonly isWatched?: (apiVersion: string, kind: string) => boolean;
  /**
   * The file is complete and meant for kubectl: booleans are those of YAML 1.1, the last of a repeated key counts, and
   * unwatched kinds need no name.
   * In a watched directory, a missing name may mean that the file is still being written.
   */
  readonly offline?: boolean;
}

/**
 * The limit bounds the time to parse a file. The slowest known input, a quoted string of line breaks, takes 5 s at this
 * size. For comparison, 3,000 typical objects are 5 MB.
 */
export const MAX_FILE_BYTES = 32 * 1024 * 1024;
export const TOO_LARGE = `is larger than ${MAX_FILE_BYTES / 1024 / 1024} MiB: split the file`;

/** Keeps the report short for a list with very many invalid items. */
const MAX_PROBLEMS = 20;

interface ObjectPlace {
  readonly path: FieldPath;
  readonly line: (path: FieldPath) => number;
  /** Inherited from the enclosing list. The items of an `IngressList` may omit apiVersion and kind. */
  readonly defaults: { readonly apiVersion?: string; readonly kind?: string };
}

/**
 * Reads the objects in all documents of a YAML or JSON text, and flattens lists. It returns problems and never throws.
 * The limits are 32 MiB, 64 levels of nesting, and a million values after YAML aliases are expanded.
 * Without `offline`, a duplicate key is a problem in a watched kind. Keys such as `__proto__` are ordinary data.
 */
export function parseManifests(text: string, file: string, options: ManifestOptions = {}): ManifestResult {
  if (Buffer.byteLength(text) > MAX_FILE_BYTES) return { objects: [], problems: [{ message: TOO_LARGE }] };
  const reader = new ManifestReader(options);
  for (const document of documentsOf(text)) reader.read(document, file);
  return { objects: reader.objects, problems: reader.problems };
}

/** The documents of a YAML or JSON stream with any line endings. */
export function documentsOf(text: string): readonly DocumentText[] {
  // Files that were joined can each start with a byte order mark.
  const normalized = text.replace(/\r(?!\n)/g, '\n').replace(/^(---[ \t]*\r?\n)\ufeff/gm, '$1');
  return splitJsonStream(normalized) ?? splitDocuments(normalized);
}

class ManifestReader {
  readonly objects: ManifestObject[] = [];
  readonly problems: ManifestProblem[] = [];
  #found = 0;
  readonly #budget: Budget = { nodes: MAX_NODES, characters: MAX_CHARACTERS };

  constructor(private readonly options: ManifestOptions) {}

  read(document: DocumentText, file: string): void {
    const json = loadJson(document.text);
    if (json !== undefined) return this.#takeDocument(document, json.value);
    const yaml11Booleans = this.options.offline === true;
    const loaded = loadYaml(document, file, { yaml11Booleans });
    if (loaded.ok) return this.#takeDocument(document, loaded.value);
    if (loaded.problem.message === DUPLICATE_KEY && !hasTwoKinds(document)) {
      const lenient = loadYaml(document, file, { yaml11Booleans, duplicateKeys: true });
      const isOneObject = this.options.offline === true && kindLinesOf(document).length <= 1;
      if (lenient.ok && (isOneObject || this.#holdsOnlyUnwatched(lenient.value)))
        return this.#takeDocument(document, lenient.value);
    }
    this.#record(loaded.problem);
  }

  #holdsOnlyUnwatched(value: unknown): boolean {
    if (!isRecord(value)) return false;
    return (itemsOf(value) ?? [value]).every((item) => isRecord(item) && this.#isUnwatched(item));
  }

  #isUnwatched(value: Mapping): boolean {
    const { apiVersion, kind } = value;
    if (typeof apiVersion !== 'string' || typeof kind !== 'string' || itemsOf(value) !== undefined) return false;
    return this.options.isWatched?.(apiVersion, kind) === false;
  }

  #takeDocument(document: DocumentText, value: unknown): void {
    if (value === undefined || value === null) return;
    const place: ObjectPlace = { path: [], line: lineFinder(document), defaults: {} };
    const defect = findDefect(value, this.#budget);
    if (defect === undefined) this.#take(value, place);
    else this.#problem(place, defect.path, defect.message);
  }

  #take(value: unknown, place: ObjectPlace): void {
    if (!isRecord(value)) return this.#problem(place, [], `is ${describe(value)}, not a Kubernetes object`);
    const items = itemsOf(value);
    if (items === undefined) return this.#takeObject(value, place);
    const defaults = itemDefaults(value);
    items.forEach((item, index) => this.#take(item, { ...place, path: [...place.path, 'items', index], defaults }));
  }

  #takeObject(value: Mapping, place: ObjectPlace): void {
    const before = this.#found;
    const apiVersion = this.#text(value, 'apiVersion', place, [], place.defaults.apiVersion);
    const kind = this.#text(value, 'kind', place, [], place.defaults.kind);
    const identity = this.#identity(value, place);
    if (identity === undefined || this.#found > before) return;
    const { content, encrypted } = withoutSops(
      Object.hasOwn(value, 'kind') && Object.hasOwn(value, 'apiVersion') ? value : { apiVersion, kind, ...value },
    );
    const lineOf = (path: FieldPath): number => place.line([...place.path, ...path]);
    this.objects.push({
      apiVersion,
      kind,
      ...identity,
      text: JSON.stringify(apiVersion === 'v1' && kind === 'Secret' ? withTextAsData(content) : content),
      line: place.line([]),
      ...(encrypted && { encrypted }),
      ...(this.options.offline === true && { source: { value: content, lineOf } }),
    });
  }

  #identity(value: Mapping, place: ObjectPlace): Pick<ManifestObject, 'namespace' | 'name'> | undefined {
    const metadata = own(value, 'metadata');
    if (this.options.offline === true && this.#isUnwatched(value)) {
      const text = (key: string): string =>
        isRecord(metadata) && typeof metadata[key] === 'string' ? metadata[key] : '';
      return { name: text('name'), namespace: text('namespace') };
    }
    if (!isRecord(metadata)) {
      this.#problem(place, ['metadata'], 'metadata.name is missing');
      return undefined;
    }
    const isNameless = hasGeneratedName(metadata);
    if (isNameless && this.options.nameless !== true) return undefined;
    return {
      name: this.#text(metadata, 'name', place, ['metadata'], isNameless ? '' : undefined),
      namespace: this.#text(metadata, 'namespace', place, ['metadata'], ''),
    };
  }

  /** Reads an identifying field such as `kind`. Records a problem if it is missing, is not a string or has a control character. */
  #text(owner: Mapping, key: string, place: ObjectPlace, above: FieldPath, missing: string | undefined): string {
    const field = [...above, key];
    const value = own(owner, key) ?? missing;
    if (typeof value === 'string' && (value !== '' || missing === '') && !CONTROL.test(value)) return value;
    this.#problem(place, field, `${field.join('.')} ${complaint(value)}`);
    return '';
  }

  #problem(place: ObjectPlace, field: FieldPath, message: string): void {
    const where = place.path.length === 0 ? '' : `${formatPath(place.path)}: `;
    this.#record({ line: place.line([...place.path, ...field]), message: where + message });
  }

  #record(problem: ManifestProblem): void {
    this.#found++;
    if (this.#found <= MAX_PROBLEMS) this.problems.push(problem);
    else if (this.#found === MAX_PROBLEMS + 1)
      this.problems.push({ message: 'has more problems than are listed here' });
  }
}

export type Mapping = Readonly<Record<string, unknown>>;

const CONTROL = /[\u0000-\u001f\u007f-\u009f\u2028\u2029]/;

/** Two objects without `---` between them. The second would silently replace the first. */
function hasTwoKinds(document: DocumentText): boolean {
  return new Set(kindLinesOf(document)).size > 1;
}

function kindLinesOf({ text }: DocumentText): readonly string[] {
  return text.match(/^["']?kind["']? *:.*/gm) ?? [];
}

/** SOPS adds its metadata to every document of a file, including those in which it encrypts nothing. */
function withoutSops(object: Mapping): { readonly content: Mapping; readonly encrypted: boolean } {
  const { sops, ...content } = object;
  if (!isRecord(sops)) return { content: object, encrypted: false };
  return { content, encrypted: JSON.stringify(content).includes('"ENC[') };
}

/** Merges `stringData` into `data`, as the API server does before admission. If both have a key, `stringData` wins. */
function withTextAsData(secret: Mapping): Mapping {
  const texts = own(secret, 'stringData');
  if (!isRecord(texts)) return secret;
  const data = own(secret, 'data');
  const encoded = Object.entries(texts).map(([key, text]) => [key, Buffer.from(String(text)).toString('base64')]);
  const all = { ...(isRecord(data) ? data : {}), ...(Object.fromEntries(encoded) as Mapping) };
  return { ...secret, data: all, stringData: undefined };
}

function hasGeneratedName(metadata: Mapping): boolean {
  const prefix = own(metadata, 'generateName');
  return (own(metadata, 'name') ?? '') === '' && typeof prefix === 'string' && prefix !== '';
}

function complaint(value: unknown): string {
  if (value === undefined || value === '') return 'is missing';
  return typeof value === 'string' ? 'has a control character' : 'must be text: put it in quotes';
}

function own(owner: Mapping, key: string): unknown {
  return Object.hasOwn(owner, key) ? (owner[key] ?? undefined) : undefined;
}

function describe(value: unknown): string {
  if (Array.isArray(value)) return 'a sequence';
  return value === null || value === undefined ? 'empty' : `a ${typeof value}`;
}

/** The members of `kind: List` or `kind: IngressList`; undefined for anything else. */
function itemsOf(value: Mapping): readonly unknown[] | undefined {
  const kind = own(value, 'kind');
  if (typeof kind !== 'string' || !kind.endsWith('List')) return undefined;
  const items = own(value, 'items');
  if (Array.isArray(items)) return items as unknown[];
  return kind === 'List' && items === undefined ? [] : undefined;
}

function itemDefaults(list: Mapping): ObjectPlace['defaults'] {
  const kind = own(list, 'kind');
  const apiVersion = own(list, 'apiVersion');
  if (kind === 'List' || typeof kind !== 'string' || typeof apiVersion !== 'string') return {};
  return { apiVersion, kind: kind.slice(0, -'List'.length) };
}

export function formatPath(path: FieldPath): string {
  return path.reduce<string>((text, step) => {
    if (typeof step === 'number') return `${text}[${step}]`;
    return text === '' ? step : `${text}.${step}`;
  }, '');
}
