import { parseDocument, Scalar } from 'yaml';
import { packModules } from './code/module-archive.js';
import { moduleDirectories } from './code/module-directories.js';
import type { RenderConfig, TemplateSource } from './render-config.js';
import { entriesOf, valueAt } from './schema/schema-issues.js';
import { MODULE_FIELDS, TEMPLATE_FIELDS } from './schema/schema.js';

/** etcd takes 1.5 MiB, and the API server adds `managedFields` and the status. */
const MAX_PLAIN_LENGTH = 2 ** 20;

/**
 * The document of a loaded configuration with the texts of its template and module files in it, as the cluster takes it; everything
 * else, comments included, stays as it is. `text` is what it was loaded from. Inherited templates stay inherited.
 * The modules of a large configuration go into one archive, if the reader takes one. Throws ConfigError.
 */
export function inlineDocument(
  { text, config }: { readonly text: string; readonly config: RenderConfig },
  { canArchive } = { canArchive: true },
): string {
  const document = parseDocument(text, { uniqueKeys: false });
  // A file that extends may leave out its name; an object cannot.
  if (!document.get('metadata')) document.set('metadata', { name: config.name });
  else if (!document.getIn(['metadata', 'name'])) document.setIn(['metadata', 'name'], config.name);
  for (const [directory] of moduleDirectories(document.toJS())) {
    document.deleteIn(['spec', 'modules', directory]);
    for (const { name, source } of config.modules ?? []) {
      const entry = ['spec', 'modules', name];
      if (name.startsWith(`${directory}/`) && !source.inherited && !document.hasIn(entry))
        document.setIn([...entry, 'file'], source.file);
    }
  }
  const own = templatesOf(config).filter(({ template }) => !template.inherited);
  const isLarge = own.reduce((sum, { template }) => sum + template.text.length, 0) > MAX_PLAIN_LENGTH;
  if (isLarge && canArchive) {
    const modules = (config.modules ?? []).filter(({ source }) => !source.inherited);
    for (const { name } of modules)
      if (document.hasIn(['spec', 'modules', name])) document.deleteIn(['spec', 'modules', name]);
    document.setIn(['spec', 'moduleArchive'], packModules(modules));
  }
  for (const { path: below, template } of own) {
    const entry = ['spec', ...below];
    const [inline, file] = below[0] === 'modules' ? MODULE_FIELDS : TEMPLATE_FIELDS;
    if (!document.hasIn([...entry, file])) continue;
    const scalar = new Scalar(template.text);
    scalar.type = Scalar.BLOCK_LITERAL;
    document.deleteIn([...entry, file]);
    if (template.language) document.setIn([...entry, 'language'], template.language);
    document.setIn([...entry, inline], scalar);
  }
  // What a disabled resource has removed was not read, and an object cannot name its files.
  for (const section of ['components', 'outputs'] as const) {
    for (const [name, entry] of entriesOf(valueAt(document.toJS(), ['spec', section]))) {
      if (entry !== null && !config[section].some((kept) => kept.name === name))
        document.deleteIn(['spec', section, name]);
    }
  }
  return document.toString({ lineWidth: 0, flowCollectionPadding: false });
}

interface Placed {
  /** Names of the fields below `spec` that lead to what has the template. */
  readonly path: readonly string[];
  readonly template: TemplateSource;
}

function templatesOf({ modules = [], snippets, components, outputs }: RenderConfig): readonly Placed[] {
  return [
    ...modules.map(({ name, source }) => ({ path: ['modules', name], template: source })),
    ...snippets.map(({ name, template }) => ({ path: ['snippets', name], template })),
    ...components.map(({ name, template }) => ({ path: ['components', name], template })),
    ...components.flatMap(({ name, bindings }) =>
      bindings === undefined ? [] : [{ path: ['components', name, 'bindings'], template: bindings }],
    ),
    ...outputs.flatMap(({ name, key, content }) =>
      content.from === 'template' && key === undefined ? [{ path: ['outputs', name], template: content.template }] : [],
    ),
  ];
}
