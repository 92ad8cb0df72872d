import type { ConfigReviewOptions } from '../admission/config-review.js';
import { CONFIG_FILE } from '../config/load-config.js';
import { parseConfig } from '../config/parse-config.js';
import { memoryReader } from '../config/read-files.js';
import { entriesOf } from '../config/schema-issues.js';
import { CONFIG_FOLDER, CONFIG_MAP, pathOf } from '../install/config-map.js';
import { compileMistakes } from './load.js';

/** The ConfigMap of an install, if `path` is where an install mounts it. */
export function mountedConfig(path: string, namespace: string): ConfigReviewOptions['mounted'] {
  if (path !== CONFIG_FOLDER) return undefined;
  return {
    namespace,
    name: CONFIG_MAP,
    parse: (object) => {
      const texts = entriesOf(object['data']).flatMap(([key, text]) =>
        typeof text === 'string' ? [[pathOf(key), text] as const] : [],
      );
      const read = memoryReader(texts, 'is not in the ConfigMap');
      const document = read(CONFIG_FILE);
      return parseConfig('text' in document ? document.text : '', CONFIG_FILE, read, compileMistakes);
    },
  };
}
