import type { CheckFile } from '../checker.js';
import { findSections } from '../../haproxy/section-finder.js';
import { redactUsers } from '../../util/userlist-passwords.js';

/** What HAProxy appends to a certificate's name to find its companions: `x.pem.key` is about `x.pem`. */
const COMPANION = /\.(?:key|ocsp|issuer|sctl|dh|rsa|ecdsa|dsa)$/;

/** Linux's PATH_MAX. A longer word is not a path, and trying its suffixes would take quadratic time. */
const LONGEST_PATH = 4096;

/** Lines are counted from 1: the header's, and the one after the section's last. */
export interface Section {
  readonly name: string;
  readonly first: number;
  readonly end: number;
}

/** The checked files, by name and by line. Lines count from 1. Those of a sensitive file are never returned. */
export class CheckLines {
  /** The checked file that a path in a message means: `./maps/a.map`, `/tmp/x/maps/a.map` and `maps/a.map` are one. */
  readonly named: (path: string) => string | undefined;
  private readonly files = new Map<string, CheckFile>();
  private readonly split = new Map<string, readonly string[]>();
  private readonly sections = new Map<string, readonly Section[]>();

  constructor(files: readonly CheckFile[]) {
    for (const file of files) this.files.set(file.name, file);
    this.named = fileNamer(new Set(this.files.keys()));
  }

  /** For a checker that names only a line. */
  onlyName(): string | undefined {
    return this.files.size === 1 ? [...this.files.keys()][0] : undefined;
  }

  hasSensitive(): boolean {
    return [...this.files.values()].some(({ sensitive }) => sensitive);
  }

  isSensitive(name: string): boolean {
    return this.files.get(name)?.sensitive ?? false;
  }

  line(name: string, line: number): string | undefined {
    return this.linesOf(name)[line - 1];
  }

  /** The header of the section that a line stands in (`backend shop_web`): HAProxy names it in messages about the line. */
  header(name: string, line: number): string | undefined {
    const section = this.sectionsOf(name).find(({ first, end }) => first < line && line < end);
    return section === undefined ? undefined : this.line(name, section.first);
  }

  /** The first section of that name, whatever its kind. */
  section(file: string, name: string): Section | undefined {
    return this.sectionsOf(file).find((section) => section.name === name);
  }

  /** Names of the files that can hold sections. */
  configurations(): readonly string[] {
    return [...this.files.keys()].filter((name) => isConfiguration(name) && !this.isSensitive(name));
  }

  /** The lines that have this word. */
  withWord(word: string): readonly { readonly file: string; readonly line: number }[] {
    const has = (text: string): boolean => text.includes(word) && text.split(/[\s'";,]+/).includes(word);
    return [...this.files.keys()].flatMap((file) =>
      this.linesOf(file).flatMap((text, index) => (has(text) ? [{ file, line: index + 1 }] : [])),
    );
  }

  /** Whether any file has one of these texts, in any case, and whatever quotes and backslashes stand in it. */
  spells(...texts: readonly string[]): boolean {
    const wanted = texts.map(withoutQuoting);
    return [...this.files.values()].some((file) => {
      const content = withoutQuoting(file.text);
      return wanted.some((text) => content.includes(text));
    });
  }

  private sectionsOf(file: string): readonly Section[] {
    return this.sections.getOrInsertComputed(file, () =>
      isConfiguration(file) ? locateSections(this.linesOf(file)) : [],
    );
  }

  private linesOf(name: string): readonly string[] {
    const file = this.files.get(name);
    if (file === undefined || file.sensitive) return [];
    return this.split.getOrInsertComputed(name, () => redactUsers(file.text).split('\n'));
  }
}

/** It holds only the names, so it can outlive the files. */
function fileNamer(names: ReadonlySet<string>): (path: string) => string | undefined {
  const tail = (path: string): string | undefined => {
    if (names.has(path)) return path;
    if (!path.startsWith('/')) return undefined;
    for (let slash = path.indexOf('/'); slash >= 0; slash = path.indexOf('/', slash + 1)) {
      const name = path.slice(slash + 1);
      if (names.has(name)) return name;
    }
    return undefined;
  };
  return (path) => {
    if (path.length > LONGEST_PATH) return undefined;
    const exact = tail(path.replace(/^(?:\.\/)+/, ''));
    return exact ?? (COMPANION.test(path) ? tail(path.replace(COMPANION, '')) : undefined);
  };
}

/** Also reads the escapes of YAML and JSON, and joins white space as a message does. */
function withoutQuoting(text: string): string {
  const decoded = text.replace(/\\u([\da-f]{4})/gi, (_, hex: string) => String.fromCharCode(parseInt(hex, 16)));
  return decoded
    .replace(/\s+/g, ' ')
    .replace(/['"\\]/g, '')
    .toLowerCase();
}

function isConfiguration(name: string): boolean {
  return name.endsWith('.cfg');
}

function locateSections(lines: readonly string[]): readonly Section[] {
  let end = 1;
  const [, ...sections] = findSections(`\n${lines.join('\n')}`).map(({ name, text }) => {
    const first = end;
    end += text.split('\n').length - 1;
    return { name, first, end };
  });
  return sections;
}
