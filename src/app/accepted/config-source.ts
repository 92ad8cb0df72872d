import { dirname } from 'node:path';
import * as z from 'zod';
import { configFileOf } from '../../config/load-config.js';
import { parseConfig } from '../../config/parse-config.js';
import { memoryReader, readOrThrow, templateReader } from '../../config/source/read-files.js';
import type { RenderConfig } from '../../config/render-config.js';
import type { ReadTemplate } from '../../config/code/templates.js';
import { SHIPPED_CONFIG } from '../../util/package-root.js';
import { compileMistakes, loadCheckedConfig, parseCheckedObject } from '../load.js';

/** A configuration as its author wrote it. What it inherits is left out, and comes from the release that loads it. */
export const CONFIG_SOURCE = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('shipped') }),
  z.object({ kind: z.literal('object'), object: z.record(z.string(), z.unknown()) }),
  z.object({
    kind: z.literal('files'),
    file: z.string(),
    text: z.string(),
    /** The name and text of each template and module file. */
    files: z.array(z.tuple([z.string(), z.string()])),
  }),
]);

export type ConfigSource = z.infer<typeof CONFIG_SOURCE>;

export interface SourcedConfig {
  readonly config: RenderConfig;
  /** Undefined for a configuration that was built in memory. */
  readonly source?: ConfigSource | undefined;
}

/** Like `loadCheckedConfig`. Each file is read once, so the source is exactly what was parsed. */
export function loadWithSource(path: string): SourcedConfig {
  if (path === SHIPPED_CONFIG) return { config: loadCheckedConfig(path), source: { kind: 'shipped' } };
  const file = configFileOf(path);
  return parseWithSource(readOrThrow(file), file, templateReader(dirname(file)));
}

export function parseWithSource(text: string, file: string, read: ReadTemplate): SourcedConfig {
  const files = new Map<string, string>();
  const record: typeof read = (name) => {
    const known = files.get(name);
    const found = known === undefined ? read(name) : { text: known };
    if ('text' in found) files.set(name, found.text);
    return found;
  };
  const config = parseConfig(text, file, Object.assign(record, read), compileMistakes);
  return { config, source: { kind: 'files', file, text, files: [...files] } };
}

export function objectSource(
  { apiVersion, kind, spec }: Readonly<Record<string, unknown>>,
  name: string,
): ConfigSource {
  return { kind: 'object', object: { apiVersion, kind, metadata: { name }, spec } };
}

/** Throws ConfigError, for example if the source names a shipped template that this release no longer has. */
export function parseConfigSource(source: ConfigSource): RenderConfig {
  if (source.kind === 'shipped') return loadCheckedConfig(SHIPPED_CONFIG);
  if (source.kind === 'object') return parseCheckedObject(source.object);
  return parseConfig(source.text, source.file, memoryReader(source.files, 'is not there'), compileMistakes);
}
