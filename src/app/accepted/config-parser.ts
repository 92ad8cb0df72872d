import { isDeepStrictEqual } from 'node:util';
import type { ReadTemplate } from '../../config/code/templates.js';
import { parseConfig } from '../../config/parse-config.js';
import { ConfigError, type RenderConfig } from '../../config/render-config.js';
import { compileMistakes } from '../load.js';

type FileRead = ReturnType<ReadTemplate>;
type Listing = ReturnType<NonNullable<ReadTemplate['list']>>;

/** A document, and each file and directory listing that its parse asked for. */
interface Inputs {
  readonly file: string;
  readonly text: string;
  readonly files: Map<string, FileRead>;
  readonly listings: Map<string, Listing>;
}

export interface ParsedConfig {
  readonly config: RenderConfig;
  /** The name and text of each template and module file. */
  readonly files: [string, string][];
}

/**
 * Parses a configuration again only if one of its texts has changed. A parse takes as long as several reviews, and the
 * server answers none meanwhile.
 */
export class ConfigParser {
  #last: { readonly inputs: Inputs; readonly outcome: RenderConfig | ConfigError } | undefined;

  /** Throws ConfigError. A parse reads each file once, so `files` is exactly what was parsed. */
  parse(text: string, file: string, read: ReadTemplate): ParsedConfig {
    if (this.#last === undefined || !isUnchanged(this.#last.inputs, text, file, read)) {
      const inputs: Inputs = { file, text, files: new Map(), listings: new Map() };
      this.#last = { inputs, outcome: outcomeOf(inputs, read) };
    }
    const { inputs, outcome } = this.#last;
    if (outcome instanceof ConfigError) throw outcome;
    return { config: outcome, files: textsOf(inputs) };
  }
}

function isUnchanged(inputs: Inputs, text: string, file: string, read: ReadTemplate): boolean {
  return (
    inputs.file === file &&
    inputs.text === text &&
    [...inputs.files].every(([name, found]) => isDeepStrictEqual(read(name), found)) &&
    [...inputs.listings].every(([directory, found]) => isDeepStrictEqual(read.list?.(directory), found))
  );
}

function outcomeOf(inputs: Inputs, read: ReadTemplate): RenderConfig | ConfigError {
  const { list } = read;
  const recorded = Object.assign(recording(read, inputs.files), list && { list: recording(list, inputs.listings) });
  try {
    return parseConfig(inputs.text, inputs.file, recorded, compileMistakes);
  } catch (error) {
    if (error instanceof ConfigError) return error;
    throw error;
  }
}

function recording<T>(read: (name: string) => T, answers: Map<string, T>): (name: string) => T {
  return (name) => answers.getOrInsertComputed(name, () => read(name));
}

function textsOf({ files }: Inputs): [string, string][] {
  return [...files].flatMap(([name, found]): [string, string][] => ('text' in found ? [[name, found.text]] : []));
}
