// Type-checks src/controller: its modules, and the code in its templates. Run it after a build.
import { join, relative } from 'node:path';
import ts from 'typescript';
import { CONTROLLER_SOURCE, SHIPPED_CONFIG } from '../dist/scripts/generate/paths.js';
import { loadConfig } from '../dist/src/config/load-config.js';
import { parseTemplate } from '../dist/src/template/parse-template.js';

/** Templates are JavaScript, so their parameters have no annotations. */
const IMPLICIT_ANY = [7006, 7031];
const CALLS = { word: '__word', raw: '__raw' };

/** Narrows the general types of rendergate-templates.d.ts to those of the shipped configuration. */
function declarations({ sources = [], snippet }) {
  const instance = "import('common/instance')";
  const snippets = "import('proxy/snippets').Snippets";
  const item = sources.map((alias) => `ReturnType<${instance}.Resources['${alias}']['list']>[number]`).join('|');
  return [
    `declare const { renderSubject, resources, shared, extraContext }: ${instance}.Instance;`,
    `declare const controller: ${instance}.ControllerResources, item: ${item || 'never'};`,
    `declare const args: ${snippet ? `${snippets}['${snippet}']` : item ? 'never' : '{ key?: string }'};`,
    'declare const count: typeof shared.count, values: typeof shared.selectValues;',
    `declare function snippet<N extends keyof ${snippets}>(`,
    `name: N, ...args: ${snippets}[N] extends undefined ? [undefined?, { separator: SafeText }?] : [${snippets}[N]]): SafeText;`,
    // Interfaces are not assignable to Json.
    item &&
      'declare function status(variants: { [V in keyof Parameters<typeof globalThis.status>[0]]: object }): void;',
    'declare function __word(value: string | number | boolean | SafeText): void;',
    'declare function __raw(value: SafeText): void;',
    'export {};',
  ].join('');
}

/** The code of a template as a module, with the same line numbers. */
function moduleOf(template, environment) {
  let code = declarations(environment);
  for (const part of parseTemplate(template)) {
    if (part.kind === 'text') continue;
    code += '\n'.repeat(Math.max(part.line - code.split('\n').length, 0));
    code += part.kind === 'code' ? `${part.code};` : `${CALLS[part.kind]}(${part.code});`;
  }
  return code;
}

const config = loadConfig(SHIPPED_CONFIG);
const templates = [
  ...config.snippets.map(({ name, template }) => [template, { snippet: name }]),
  ...config.components.map(({ sources, template }) => [template, { sources }]),
  ...config.outputs.flatMap(({ content }) => (content.from === 'template' ? [[content.template, {}]] : [])),
].filter(([{ file }]) => file.endsWith('.eta'));
// Components can share a file, so each use gets its own name.
const modules = new Map(
  templates.map((entry, index) => [join(CONTROLLER_SOURCE, `${entry[0].file}.${index}.ts`), moduleOf(...entry)]),
);

const { options, fileNames } = ts.getParsedCommandLineOfConfigFile(
  join(CONTROLLER_SOURCE, 'tsconfig.json'),
  {},
  ts.sys,
);
options.paths = { '*': [join(CONTROLLER_SOURCE, '*')] };
const host = ts.createCompilerHost(options);
host.readFile = (file) => modules.get(file) ?? ts.sys.readFile(file);
const roots = [...fileNames, join(CONTROLLER_SOURCE, 'rendergate-templates.d.ts'), ...modules.keys()];
const errors = ts
  .getPreEmitDiagnostics(ts.createProgram(roots, options, host))
  .filter(({ file, code }) => !modules.has(file?.fileName) || !IMPLICIT_ANY.includes(code));

for (const { file, start, messageText } of errors) {
  const name = file && relative('.', file.fileName).replace(/(?<=\.eta)\.\d+\.ts$/, '');
  const place = file ? `${name}:${file.getLineAndCharacterOfPosition(start).line + 1}: ` : '';
  console.error(place + ts.flattenDiagnosticMessageText(messageText, '\n'));
}
process.exitCode = errors.length > 0 ? 1 : 0;
