import { posix } from 'node:path';
import type { Diagnostics } from '../mistakes/diagnostics.js';
import { entriesOf, ownValue, valueAt } from '../schema/schema-issues.js';
import { MODULE_NAME, NO_DIRECTORIES_IN_CLUSTER, shown } from '../schema/schema.js';
import type { ReadTemplate } from './templates.js';

/** Declarations and tests may lie beside the modules. */
export function isModuleFile(path: string): boolean {
  return /\.[jt]s$/.test(path) && !/\.d\.ts$|\.test\.[^/]*$/.test(path);
}

/** The name and path of each entry of `spec.modules` that has a `directory`. */
export function moduleDirectories(root: unknown): [name: string, directory: string][] {
  return entriesOf(valueAt(root, ['spec', 'modules'])).flatMap(([name, entry]): [string, string][] => {
    const directory = ownValue(entry, 'directory');
    return typeof directory === 'string' ? [[name, directory]] : [];
  });
}

/** Replaces each `directory` entry with one `file` entry per module, so that `extends` can replace a single module. */
export function expandDirectories(root: unknown, read: ReadTemplate | undefined, diagnostics: Diagnostics): unknown {
  const directories = moduleDirectories(root);
  if (directories.length === 0) return root;
  const modules = new Map(entriesOf(valueAt(root, ['spec', 'modules'])));
  for (const [name, directory] of directories) {
    const report = (message: string): void => diagnostics.add(['spec', 'modules', name, 'directory'], message);
    for (const [field, value] of entriesOf(modules.get(name)))
      if (field !== 'directory' && value !== null)
        diagnostics.addToName(['spec', 'modules', name, field], 'cannot be set together with directory');
    modules.delete(name);
    const found = read?.list?.(directory) ?? { problem: NO_DIRECTORIES_IN_CLUSTER };
    const files = 'problem' in found ? [] : found.files.filter(isModuleFile).sort();
    if (files.length === 0)
      report(`${shown(directory)} ${'problem' in found ? found.problem : 'has no .ts or .js module'}`);
    for (const below of files) {
      const module = `${name}/${below.replace(/\.[jt]s$/, '')}`;
      const file = posix.join(directory, below);
      const is = `${shown(file)} would be the module ${shown(module)}`;
      if (!MODULE_NAME.test(module)) report(`${is}, which is not a valid name; use letters, digits, "-", "_" and "."`);
      else if (modules.has(module)) report(`${is}, which is defined already; rename or remove one of the two`);
      else modules.set(module, { file });
    }
  }
  const spec = { ...(ownValue(root, 'spec') as object), modules: Object.fromEntries(modules) };
  return { ...(root as object), spec };
}
