import { basename } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { compileMistakes } from '../../app/load.js';
import { Diagnostics } from '../../config/mistakes/diagnostics.js';
import { isModuleFile } from '../../config/code/module-directories.js';
import { parseConfig } from '../../config/parse-config.js';
import { CONFIG_FILE, memoryReader } from '../../config/source/read-files.js';
import { ConfigError, type RenderConfig, templatesOf, USUAL_COMMAND } from '../../config/render-config.js';
import { parseYamlText } from '../../config/source/yaml-text.js';
import type { LoadedConfig } from '../config-loader.js';
import type { Workspace } from './api.js';

/** Edits wait for the render before them, so a slow one must end soon. */
const MAX_RENDER_MS = 5_000;

/** The configuration, its templates and its modules. Inherited files are included for the source map. */
export function editableFiles({ file: document, text: own, config }: LoadedConfig): Workspace['files'] {
  const name = basename(document);
  const sources = templatesOf(config)
    .filter(({ file }) => file !== '' && file !== name && basename(file) !== CONFIG_FILE)
    .sort((a, b) => Number(isModuleFile(a.file)) - Number(isModuleFile(b.file)) || a.file.localeCompare(b.file));
  return Object.fromEntries([[name, own], ...sources.map(({ file, text }) => [file, text] as const)]);
}

/** Parses the page's files and opens no path that they name. Limits come from `trusted`. Throws ConfigError. */
export function workspaceConfig(files: Workspace['files'], trusted: RenderConfig): RenderConfig {
  const texts = new Map(Object.entries(files));
  const [[name, document] = [CONFIG_FILE, '']] = texts;
  // A module directory must not pick up the inherited files, which are open only for the source map.
  const shipped = new Set(templatesOf(trusted).flatMap(({ inherited, file }) => (inherited === true ? [file] : [])));
  const own = [...texts].filter(([file]) => !shipped.has(file));
  const read = memoryReader(own, 'is not open in the playground');
  const config = parseConfig(document, name, read, compileMistakes);
  if (![trusted.check.command, USUAL_COMMAND].some((command) => isDeepStrictEqual(command, config.check.command)))
    throw commandError(name, document);
  for (const { inherited, file, text } of templatesOf(config)) {
    if (inherited !== true || (texts.get(file) ?? text) === text) continue;
    const message = `this file is inherited through spec.extends; undo the edit and override its entry in ${name}`;
    throw new ConfigError([{ file, line: 1, column: 1, field: '', message }]);
  }
  const { render, admission } = config;
  return {
    ...config,
    // All objects are in memory already.
    watchedResources: config.watchedResources.map((resource) => ({ ...resource, store: 'full' })),
    render: { ...render, heapMiB: trusted.render.heapMiB, timeoutMs: Math.min(render.timeoutMs, MAX_RENDER_MS) },
    admission: { ...admission, renderTimeoutMs: Math.min(admission.renderTimeoutMs, MAX_RENDER_MS) },
  };
}

function commandError(name: string, text: string): ConfigError {
  const yaml = parseYamlText(text);
  if (yaml.kind === 'broken') throw new Error(`${name} was valid YAML before`);
  const diagnostics = new Diagnostics(name, yaml.document, yaml.lines);
  diagnostics.add(['spec', 'check', 'command'], 'cannot be changed in the playground');
  return new ConfigError(diagnostics.list);
}
