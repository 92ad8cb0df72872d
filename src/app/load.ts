import { loadConfig } from '../config/load-config.js';
import { parseConfigObject, type TemplateMistake } from '../config/parse-config.js';
import type { OutputKind, RenderConfig, TemplateSource } from '../config/render-config.js';
import { compileRendered } from '../template/compile-all.js';
import { TemplateCompileError } from '../template/faults.js';
import { quotedReason } from '../template/template-host.js';

/** Loads a RenderConfig and compiles its templates. Throws ConfigError with every mistake, those of templates included. */
export function loadCheckedConfig(path: string): RenderConfig {
  return loadConfig(path, compileMistakes);
}

/** The same for an object of the API server. Throws ConfigError; reads no path that the object names. */
export function parseCheckedObject(object: Readonly<Record<string, unknown>>): RenderConfig {
  return parseConfigObject(object, compileMistakes);
}

export function compileMistakes(source: TemplateSource, kind?: OutputKind): readonly TemplateMistake[] {
  try {
    const { quoted } = compileRendered(source);
    if (kind !== 'haproxy' || quoted === undefined) return [];
    return [{ line: quoted.line, column: quoted.column, message: quotedReason(quoted) }];
  } catch (error) {
    if (!(error instanceof TemplateCompileError)) throw error;
    const { line, column } = error.place;
    return [{ line: line - source.firstLine + 1, column, message: `the template does not compile: ${error.reason}` }];
  }
}
