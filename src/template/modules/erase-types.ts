import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type * as Swc from '@swc/wasm-typescript';
import { packageRoot } from '../../util/package-root.js';
import type { Reject } from '../syntax.js';

/** The build's copy of @swc/wasm-typescript. It is outside the bundle, so that only a command that needs it loads it. */
const BUILT_COPY = join(packageRoot(), 'dist/bin/erase-types.cjs');

const require = createRequire(import.meta.url);

const UNSUPPORTED = / is not supported in strip-only mode$/;

interface Mistake {
  readonly message: string;
  readonly startLine: number;
  /** From 0, in terminal cells. */
  readonly startColumn: number;
}

/** Replaces the types of a TypeScript module with blanks. Offsets, lines and columns stay the same. */
export function eraseTypes(text: string, reject: Reject): string {
  const result = erase(text);
  if (typeof result === 'string') return result;
  // Cells are characters only in ASCII text without tabs, so the column comes from such a copy.
  const ascii = erase(text.replace(/[^\r\n -~]/g, (char) => (/\s/.test(char) ? ' ' : '_')));
  const { startLine, startColumn } = typeof ascii !== 'string' && ascii.startLine === result.startLine ? ascii : result;
  const lineStart = text.split(/(?<=\n|\r(?!\n))/, startLine - 1).join('').length;
  const fix = ' is not supported, because types are erased and not compiled; write it as plain JavaScript';
  return reject(lineStart + startColumn, result.message.replace(UNSUPPORTED, fix));
}

function erase(text: string): string | Mistake {
  const library = require.resolve(existsSync(BUILT_COPY) ? BUILT_COPY : '@swc/wasm-typescript');
  const { transformSync } = require(library) as typeof Swc;
  try {
    return transformSync(text, { mode: 'strip-only', module: true }).code;
  } catch (error) {
    if (typeof (error as Partial<Mistake>).startLine === 'number') return error as Mistake;
    // A trap, such as a stack overflow, leaves the WebAssembly instance unusable.
    delete require.cache[library];
    return { message: 'the TypeScript parser failed; is the code nested too deeply?', startLine: 1, startColumn: 0 };
  }
}
