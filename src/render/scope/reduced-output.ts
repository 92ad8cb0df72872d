import { MAIN_FILE } from '../../config/render-config.js';
import { collectText, linesBefore } from '../output/chunk-tree.js';
import type { CheckFinding } from '../protocol/finding.js';
import type { FlatFile } from '../protocol/outputs.js';
import { fileOf, inSegment, type OutputUnits, type Unit } from './units.js';

/**
 * Otherwise HAProxy loads the system's CA certificates for its HTTP client, and fills its TLS session cache with empty
 * blocks. That takes most of a small check.
 */
const SKIP_SYSTEM_CAS = '.if feature(OPENSSL)\nglobal\n  httpclient.ssl.verify none\n  tune.ssl.cachesize 0\n.endif\n';

/** The ways in which HAProxy writes a position. Each matches only the line number, and captures the file. */
const POSITIONS = [
  /(?<=([^\s'"[<(]+):)\d+/g,
  /(?<=\bline )\d+(?= (?:of|in) file ['"<]([^'">]+))/g,
  /(?<=\bfile ['"<]([^'">]+)['">],? (?:at )?line )\d+/g,
];
const POSITION_IN_MAIN_FILE = /(?<=(?<!\bfile \S+) at line )\d+\b(?! (?:of|in) file)/g;

/** Selected units of an output, in their original files and order. */
export class ReducedOutput {
  constructor(
    private readonly output: OutputUnits,
    private readonly selected: readonly Unit[],
    private readonly wholeFiles: ReadonlySet<string>,
    private readonly skipsSystemCas: boolean,
  ) {}

  files(): readonly FlatFile[] {
    return [...this.output.outputs.values()].flatMap(({ kind, spec }) => {
      const { name, sensitive } = spec;
      if (spec.kind === 'resources') return [];
      if (kind === 'file') return [{ name, text: this.#textOf(name), sensitive }];
      return this.#unitsOf(name).map((unit) => ({ name: fileOf(unit), text: unit.text, sensitive }));
    });
  }

  /** Converts the line numbers of a finding about the reduced files to those of the whole output. */
  restore(finding: CheckFinding): CheckFinding {
    const { file, line } = finding;
    const convert = (number: string, name: string): string =>
      this.output.outputs.has(name) ? String(this.#originalLine(name, Number(number))) : number;
    const text = POSITIONS.reduce((message, position) => message.replace(position, convert), finding.text).replace(
      POSITION_IN_MAIN_FILE,
      (number) => convert(number, MAIN_FILE),
    );
    if (file === undefined || line === undefined) return { ...finding, text };
    return { ...finding, text, line: this.#originalLine(file, line) };
  }

  #unitsOf(name: string): readonly Unit[] {
    return this.output.segmentsOf(name).flatMap((segment) => inSegment(this.selected, segment));
  }

  #textOf(name: string): string {
    const texts: string[] = [];
    if (this.wholeFiles.has(name)) for (const { tree } of this.output.segmentsOf(name)) collectText(tree, texts);
    else for (const { text } of this.#unitsOf(name)) texts.push(text);
    // At the end, it moves no line.
    if (name === MAIN_FILE && this.skipsSystemCas && texts.at(-1)?.endsWith('\n') === true) texts.push(SKIP_SYSTEM_CAS);
    return texts.join('');
  }

  #originalLine(name: string, line: number): number {
    if (this.wholeFiles.has(name)) return line;
    let offset = 0;
    let rest = line;
    for (const segment of this.output.segmentsOf(name)) {
      for (const { key } of inSegment(this.selected, segment)) {
        const { before = 0, own = 0 } = linesBefore(segment.tree, key) ?? {};
        if (rest <= own) return offset + before + rest;
        rest -= own;
      }
      offset += segment.tree?.lines ?? 0;
    }
    return offset + rest;
  }
}
