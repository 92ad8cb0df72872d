import type { ConfigReviewOptions } from '../admission/config-review.js';
import { CONFIG_FILE } from '../config/load-config.js';
import { parseConfig } from '../config/parse-config.js';
import { memoryReader, textOfFile } from '../config/read-files.js';
import { entriesOf } from '../config/schema-issues.js';
import type { ReadTemplate } from '../config/templates.js';
import { CONFIG_FOLDER, CONFIG_MAP, pathOf } from '../install/config-map.js';
import { compileMistakes } from './load.js';

/** The ConfigMap of an install, if `path` is where an install mounts it. */
export function mountedConfig(path: string, namespace: string): ConfigReviewOptions['mounted'] {
  if (path !== CONFIG_FOLDER) return undefined;
  return {
    namespace,
    name: CONFIG_MAP,
    parse: (object) => {
      const read = readerOf(object);
      const document = read(CONFIG_FILE);
      return parseConfig('text' in document ? document.text : '', CONFIG_FILE, read, compileMistakes);
    },
  };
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
