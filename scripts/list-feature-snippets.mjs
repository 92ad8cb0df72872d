// Lists the templates of deploy/haproxy/features as snippets in rendergate.yaml. Each is named after its file.
// A file NAME.map.eta belongs to a component or an output instead.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';

const SHIPPED = fileURLToPath(new URL('../deploy/haproxy', import.meta.url));
const LIST = /(?<=# The templates of features\/.*\n)(?: {4}[\w-]+: .*\n)*/;

export const CONFIG_FILE = `${SHIPPED}/rendergate.yaml`;

/** The text that rendergate.yaml should have. */
export function withFeatureSnippets() {
  const entries = readdirSync(`${SHIPPED}/features`, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.eta') && !file.endsWith('.map.eta'))
    .sort()
    .map((file) => `    ${basename(file, '.eta')}: { templateFile: features/${file} }\n`);
  return readFileSync(CONFIG_FILE, 'utf8').replace(LIST, entries.join(''));
}

if (process.argv[1] === fileURLToPath(import.meta.url)) writeFileSync(CONFIG_FILE, withFeatureSnippets());
