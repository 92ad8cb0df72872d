/** The kinds of file in HAProxy's TLS store, as Runtime API commands name them. */
export type TlsKind = 'cert' | 'ca-file' | 'crl-file';

export interface FileUse {
  readonly name: string;
  /** The order of distinct keys does not matter in an `indexed-map`. `other` is read only at startup. */
  readonly kind: TlsKind | 'crt-list' | 'indexed-map' | 'ordered-map' | 'other';
}

export interface TlsFile extends FileUse {
  readonly kind: TlsKind;
}

const KIND_BY_KEYWORD: ReadonlyMap<string, FileUse['kind']> = new Map([
  ['crt', 'cert'],
  ['ca-file', 'ca-file'],
  ['ca-verify-file', 'ca-file'],
  ['crl-file', 'crl-file'],
  ['crt-list', 'crt-list'],
  ...['-f', 'file', 'lf-file', 'errorfile', 'ca-sign-file', 'ssl-dh-param-file'].map(
    (word) => [word, 'other'] as const,
  ),
]);

const MAP_CALL = /(?<![\w-])((?:set-|del-)?map(?:_\w+)?)\(['"]?([^,)'"]+)/g;
const JWT_KEY = /\bjwt_verify\([\w.]+,['"]?([^)'"]+)/g;
/** HAProxy keeps these in a tree. For `map_beg` the longest prefix wins. */
const INDEXED = /^map(_(str|beg)(_\w+)?)?$/;

/** The files that a line of the configuration or the options of a crt-list entry refer to. */
export function fileUses(words: readonly string[]): FileUse[] {
  const uses: FileUse[] = [];
  const add = (name: string, kind: FileUse['kind']): void => {
    // HAProxy keeps a separate copy of a file for each spelling of its path.
    uses.push(name.startsWith('./') ? { name: name.slice(2), kind: 'other' } : { name, kind });
  };
  words.forEach((word, at) => {
    const kind = KIND_BY_KEYWORD.get(word);
    const next = words[at + 1];
    if (kind !== undefined && next !== undefined) add(next, kind);
    if (word.includes('jwt_verify')) for (const [, name = ''] of word.matchAll(JWT_KEY)) add(name, 'other');
    if (!word.includes('map')) return;
    for (const [, converter = '', name = ''] of word.matchAll(MAP_CALL))
      add(name, INDEXED.test(converter) ? 'indexed-map' : 'ordered-map');
  });
  return uses;
}

export function isTlsFile(use: FileUse): use is TlsFile {
  return use.kind === 'cert' || use.kind === 'ca-file' || use.kind === 'crl-file';
}
