// `spec.moduleArchive`: the modules of a large RenderConfig object, as an archive in base64.
import type { Diagnostics } from '../mistakes/diagnostics.js';
import type { ModuleSpec } from '../render-config.js';
import { entriesOf, ownValue, valueAt } from '../schema/schema-issues.js';
import { packArchive, unpackArchive } from './archive.js';

const FIELD = ['spec', 'moduleArchive'];

export function packModules(modules: readonly ModuleSpec[]): string {
  const pathOf = ({ name, source }: ModuleSpec): string => `${name}.${source.language === 'typescript' ? 'ts' : 'js'}`;
  return packArchive(modules.map((module) => [pathOf(module), module.source.text])).toString('base64');
}

/** Gives each archived module an entry with its `code`, unless `spec.modules` has one. `archived` has their names. */
export function expandModuleArchive(
  root: unknown,
  diagnostics: Diagnostics,
): { readonly root: unknown; readonly archived: ReadonlySet<string> } {
  const archived = new Set<string>();
  const packed = valueAt(root, FIELD);
  if (typeof packed !== 'string') return { root, archived };
  const archive = unpackArchive(Buffer.from(packed, 'base64'));
  if ('problem' in archive) {
    diagnostics.add(FIELD, `${archive.problem}; write it again with rendergate config --inline`);
    return { root, archived };
  }
  const modules = new Map(entriesOf(valueAt(root, ['spec', 'modules'])));
  for (const [path, code] of archive.texts) {
    const name = path.replace(/\.[jt]s$/, '');
    if (modules.has(name)) continue;
    modules.set(name, { code, language: path.endsWith('.ts') ? 'typescript' : 'javascript' });
    archived.add(name);
  }
  const spec = { ...(ownValue(root, 'spec') as object), modules: Object.fromEntries(modules) };
  return { root: { ...(root as object), spec }, archived };
}
