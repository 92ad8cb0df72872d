import { posix } from 'node:path';
import type { ConfigReviewOptions } from '../admission/config-review.js';
import { CONFIG_FILE } from '../config/load-config.js';
import { parseConfig, type ReadTemplate } from '../config/parse-config.js';
import { ownValue } from '../config/schema-issues.js';
import { CONFIG_FOLDER, CONFIG_MAP, keyOf } from '../install/config-map.js';
import { compileMistakes } from './load.js';

/** The ConfigMap of an install, if `path` is where an install mounts it. */
export function mountedConfig(path: string, namespace: string): ConfigReviewOptions['mounted'] {
  if (path !== CONFIG_FOLDER) return undefined;
  return {
    namespace,
    name: CONFIG_MAP,
    parse: (object) => {
      const read: ReadTemplate = (name) => {
        const text = ownValue(object['data'], keyOf(posix.normalize(name)));
        return typeof text === 'string' ? { text } : { problem: 'is not in the ConfigMap' };
      };
      const document = read(CONFIG_FILE);
      return parseConfig('text' in document ? document.text : '', CONFIG_FILE, read, compileMistakes);
    },
  };
}
