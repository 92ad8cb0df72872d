// The certificates that HAProxy judges one by one, so that a check can leave them out. src/render/scope/README.md has the argument.
import { posix } from 'node:path';
import { MAIN_FILE } from '../config/render-config.js';
import type { CheckFile } from './checker.js';

/** A crt-list entry without options. */
const PLAIN_ENTRY = /^([\w./-]+)(?: [\w *.!-]*)?$/;

export interface Entry {
  /** The name of its crt-list. */
  readonly list: string;
  readonly line: string;
}

export class IndependentCertificates {
  /** The files that only plain entries name, that are no list's default certificate, and that have no companion files. */
  readonly entries = new Map<string, Entry[]>();
  readonly #lists: ReadonlyMap<string, readonly string[]>;

  constructor(private readonly files: readonly CheckFile[]) {
    const main = files.find(({ name }) => name === MAIN_FILE)?.text ?? '';
    const listNames = new Set(Array.from(main.matchAll(/^[ \t]*bind .*? crt-list (\S+)/gm), ([, name]) => name));
    this.#lists = new Map(
      files.filter(({ name }) => listNames.has(name)).map(({ name, text }) => [name, text.split('\n')]),
    );
    const shared = new Set(main.match(/(?<=\b(?:crt|[a-z]+-file)[ \t]+)\S+/g)?.map(pathOf));
    for (const [list, lines] of this.#lists) {
      for (const [index, line] of lines.filter((text) => /^\s*[^#\s]/.test(text)).entries()) {
        const name = index === 0 ? undefined : PLAIN_ENTRY.exec(line)?.[1];
        if (name !== undefined) this.entries.getOrInsert(name, []).push({ list, line });
        else for (const word of line.split(/[\s[\]]+/)) shared.add(word);
      }
    }
    const names = new Set(files.map(({ name }) => name));
    for (const name of names) {
      const stem = name.replace(/\.[^./]*$/, '');
      if (stem !== name && names.has(stem)) shared.add(stem).add(name);
    }
    for (const name of this.entries.keys())
      if (!names.has(name) || shared.has(name) || shared.has(posix.dirname(name))) this.entries.delete(name);
  }

  /** The files without these certificates. Empty lines replace their entries, which keeps the line numbers. */
  without(left: ReadonlySet<string | undefined>): CheckFile[] {
    const reduce = (file: CheckFile): CheckFile => {
      const lines = this.#lists.get(file.name)?.map((line) => (left.has(PLAIN_ENTRY.exec(line)?.[1]) ? '' : line));
      return lines === undefined ? file : { ...file, text: lines.join('\n') };
    };
    return this.files.filter(({ name }) => !left.has(name)).map(reduce);
  }
}

/** A word of haproxy.cfg that names a file or a directory. */
function pathOf(word: string): string {
  return posix.join(word.replace(/['"]/g, ''), '.');
}
