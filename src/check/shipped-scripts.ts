import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { SHIPPED_CONFIG } from '../util/package-root.js';

let scripts: ReadonlySet<string> | undefined;

/** Whether the text is one of the Lua files of the shipped configuration. Loading them only registers functions. */
export function isShippedScript(text: string): boolean {
  scripts ??= new Set(
    readdirSync(SHIPPED_CONFIG, { recursive: true, encoding: 'utf8' })
      .filter((path) => path.endsWith('.lua'))
      .map((path) => readFileSync(join(SHIPPED_CONFIG, path), 'utf8')),
  );
  return scripts.has(text);
}
