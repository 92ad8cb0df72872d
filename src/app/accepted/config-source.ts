import { dirname } from 'node:path';
import * as z from 'zod';
import { configFileOf } from '../../config/load-config.js';
import { parseConfig } from '../../config/parse-config.js';
import { memoryReader, readOrThrow, templateReader } from '../../config/source/read-files.js';
import type { RenderConfig } from '../../config/render-config.js';
import type { ReadTemplate } from '../../config/code/templates.js';
import { SHIPPED_CONFIG } from '../../util/package-root.js';
import { compileMistakes, loadCheckedConfig, parseCheckedObject } from '../load.js';
import { ConfigParser } from './config-parser.js';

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

export interface LoadedFile extends SourcedConfig {
  /** The parser that has read the file. Undefined for a configuration that was built in memory. */
  readonly parser?: ConfigParser;
}

/** Like `loadCheckedConfig`. Whoever loads repeatedly passes the same `parser`. */
export function loadWithSource(path: string, parser?: ConfigParser): SourcedConfig {
  const file = configFileOf(path);
  const loaded = parseWithSource(readOrThrow(file), file, templateReader(dirname(file)), parser);
  return path === SHIPPED_CONFIG ? { config: loaded.config, source: { kind: 'shipped' } } : loaded;
}

export function parseWithSource(
  text: string,
  file: string,
  read: ReadTemplate,
  parser = new ConfigParser(),
): SourcedConfig {
  const { config, files } = parser.parse(text, file, read);
  return { config, source: { kind: 'files', file, text, files } };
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
