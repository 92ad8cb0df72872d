import type { ConfigReviewOptions } from '../admission/config-review.js';
import { CONFIG_FILE, configFileOf } from '../config/load-config.js';
import { ARCHIVE_FILE } from '../config/code/archive.js';
import { archiveReader, memoryReader, textOfFile } from '../config/source/read-files.js';
import { entriesOf, ownValue } from '../config/schema/schema-issues.js';
import type { ReadTemplate } from '../config/code/templates.js';
import { normalizeLineEnds } from '../config/source/yaml-text.js';
import { CONFIG_FOLDER, CONFIG_MAP, pathOf } from '../install/config-map.js';
import type { ConfigParser } from './accepted/config-parser.js';
import { parseWithSource, type SourcedConfig } from './accepted/config-source.js';

/** The ConfigMap of an install, if `path` is where an install mounts it. */
export function mountedConfig(path: string, namespace: string): ConfigReviewOptions['mounted'] {
  if (path !== CONFIG_FOLDER) return undefined;
  return { namespace, name: CONFIG_MAP, parse: (object) => parse(object, CONFIG_FILE).config };
}

/** What `loadWithSource` gives once the kubelet has written this ConfigMap to `path`. */
export function loadConfigMap(
  object: Readonly<Record<string, unknown>>,
  path: string,
  parser?: ConfigParser,
): SourcedConfig {
  return parse(object, configFileOf(path), parser);
}

function parse(object: Readonly<Record<string, unknown>>, file: string, parser?: ConfigParser): SourcedConfig {
  const read = readerOf(object);
  const document = read(CONFIG_FILE);
  const archive = ownValue(object['binaryData'], ARCHIVE_FILE);
  const readTemplate = typeof archive === 'string' ? archiveReader(Buffer.from(archive, 'base64')) : read;
  return parseWithSource('text' in document ? normalizeLineEnds(document.text) : '', file, readTemplate, parser);
}

/** Decompresses a file only when the document names it. */
function readerOf({ data, binaryData }: Readonly<Record<string, unknown>>): ReadTemplate {
  const filesOf = (field: unknown, encode: (value: string) => string): [string, string][] =>
    entriesOf(field).flatMap(([key, value]) => (typeof value === 'string' ? [[pathOf(key), encode(value)]] : []));
  const files = [...filesOf(data, (text) => Buffer.from(text).toString('base64')), ...filesOf(binaryData, String)];
  const encoded = memoryReader(files, 'is not in the ConfigMap');
  const read: ReadTemplate = (name) => {
    const found = encoded(name);
    return 'text' in found ? textOfFile(Buffer.from(found.text, 'base64')) : found;
  };
  return Object.assign(read, { list: encoded.list });
}
