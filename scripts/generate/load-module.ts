import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { HELPERS } from '../../src/template/helpers.js';
import { SHIPPED_CONFIG } from './paths.js';

/**
 * Loads a shipped module into this process, without a render thread. Helpers that write text (`text`, `lines`, `fmt`,
 * `rawLines`) need a running template, so test their callers through a render.
 */
export function loadModule<Exports>(name: string): Exports {
  const entryPoints = [join(SHIPPED_CONFIG, `${name}.ts`)];
  const { outputFiles } = buildSync({
    entryPoints,
    bundle: true,
    external: ['rendergate'],
    format: 'cjs',
    write: false,
  });
  // Only the render thread's loader knows which functions have no state, so nothing is remembered here.
  const helpers = {
    ...HELPERS,
    parseOnce: (parse: (...inputs: unknown[]) => unknown, ...inputs: unknown[]) => parse(...inputs),
  };
  const module = { exports: {} };
  new Function('module', 'require', outputFiles[0]?.text ?? '')(module, () => helpers);
  return module.exports as Exports;
}
