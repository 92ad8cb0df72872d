// Compiles the shipped templates and modules. Runs after bundle.mjs, which deletes the result when the compiler changes.
import { readdirSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PRECOMPILED_FILE, precompiledKey } from '../dist/src/template/precompiled.js';
import { SHIPPED_CONFIG } from '../dist/src/util/package-root.js';

const modified = (path) => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
const inputs = readdirSync(SHIPPED_CONFIG, { recursive: true }).map((path) => join(SHIPPED_CONFIG, path));
if (Math.max(...inputs.map(modified)) < modified(PRECOMPILED_FILE)) process.exit(0);

const { loadCheckedConfig } = await import('../dist/src/app/load.js');
const { compiledModule, compileRendered } = await import('../dist/src/template/compile-all.js');
const { renderedOf } = await import('../dist/src/template/template-host.js');

const config = loadCheckedConfig(SHIPPED_CONFIG);
const entry = (syntax, { source, ...compiled }) => [precompiledKey(syntax, source), compiled];
const entries = [
  ...config.modules.map(({ source }) => entry('module', compiledModule(source))),
  ...renderedOf(config).map((source) => entry('template', compileRendered(source))),
];
writeFileSync(`${PRECOMPILED_FILE}.tmp`, JSON.stringify(Object.fromEntries(entries)));
renameSync(`${PRECOMPILED_FILE}.tmp`, PRECOMPILED_FILE);
