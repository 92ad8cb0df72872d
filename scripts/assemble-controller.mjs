// Builds deploy/haproxy, the RenderConfig that users load, from src/controller. Runs after compile.mjs.
// It copies the modules and templates, and joins the files of render-config/ into one rendergate.yaml.
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parse, stringify } from 'yaml';
import { withDefaults } from '../dist/src/config/settings/setting-defaults.js';

const ROOT = fileURLToPath(new URL('..', import.meta.url));
const SOURCE = join(ROOT, 'src/controller');
const TARGET = join(ROOT, 'deploy/haproxy');
const PARTS = 'render-config';

/** A line of index.yaml such as "# include: outputs.yaml". */
const DIRECTIVE = /^( *)# (include|generate): (\S+)\n/gm;

const GENERATORS = { 'feature-snippets': featureSnippets, 'default-settings': defaultSettings };

/** The paths below a folder, without hidden ones such as an editor's lock files. */
function pathsIn(folder) {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((path) => !/(^|[\\/])\./.test(path))
    .sort();
}

function readPart(name) {
  return readFileSync(join(SOURCE, PARTS, name), 'utf8');
}

/** A file NAME.map.eta is no snippet: it belongs to a component or an output. */
function featureSnippets() {
  return pathsIn(join(SOURCE, 'features'))
    .filter((file) => file.endsWith('.eta') && !file.endsWith('.map.eta'))
    .map((file) => `${basename(file, '.eta')}: { templateFile: features/${file} }\n`)
    .join('');
}

function defaultSettings() {
  const defaults = withDefaults({}, parse(readPart('settings-schema.yaml')));
  const oneLine = { collectionStyle: 'flow', lineWidth: 0 };
  return Object.entries(defaults)
    .map(([name, value]) => `${name}: ${stringify(value, oneLine).replace(/(?<=\[) | (?=\])/g, '')}`)
    .join('');
}

function joinedDocument() {
  return readPart('index.yaml').replace(DIRECTIVE, (_line, indentation, directive, name) => {
    const text = directive === 'include' ? readPart(name) : GENERATORS[name]();
    return text.replace(/^(?=.)/gm, indentation);
  });
}

/** An unchanged file keeps its time, so that precompile.mjs has no work. A running test never reads half a file. */
function writeIfChanged(path, content) {
  const file = join(TARGET, path);
  if (existsSync(file) && readFileSync(file).equals(content)) return;
  const staged = join(dirname(file), `.${process.pid}.tmp`);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(staged, content);
  renameSync(staged, file);
}

const copied = pathsIn(SOURCE).filter((path) => !path.startsWith(PARTS) && !path.endsWith('.md'));
for (const path of copied) {
  const source = join(SOURCE, path);
  if (statSync(source).isFile()) writeIfChanged(path, readFileSync(source));
}
writeIfChanged('rendergate.yaml', Buffer.from(joinedDocument()));

const wanted = new Set([...copied, 'rendergate.yaml']);
for (const path of pathsIn(TARGET)) {
  if (!wanted.has(path)) rmSync(join(TARGET, path), { recursive: true, force: true });
}
