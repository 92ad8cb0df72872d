import { posix } from 'node:path';
import type { Identifier, ImportDeclaration, Literal } from 'acorn';
import type { Place } from '../../config/mistakes/diagnostics.js';
import type { ModuleImport } from '../compiled-template.js';
import type { Reject } from '../syntax.js';

/** `directory` is the importing module's name up to its last slash. Templates import from the top. */
export function readImport(node: ImportDeclaration, place: Place, reject: Reject, directory = '.'): ModuleImport {
  const bindings = node.specifiers.map((specifier) => {
    const local = specifier.local.name;
    if (specifier.type === 'ImportDefaultSpecifier')
      reject(specifier.start, `default imports are not supported; write import { ${local} } from ${node.source.raw}`);
    return { local, exported: specifier.type === 'ImportSpecifier' ? nameOf(specifier.imported) : undefined };
  });
  // The relative form lets editors, tsc and test runners resolve the same import.
  const specifier = String(node.source.value);
  const module = /^\.\.?\//.test(specifier) ? posix.join(directory, specifier.replace(/\.[jt]s$/, '')) : specifier;
  return { module, bindings, ...place };
}

export function nameOf(node: Identifier | Literal): string {
  return node.type === 'Identifier' ? node.name : String(node.value);
}

/** Declares the imported names. `__modules` holds the exports of each import's module, in the order of the imports. */
export function importDeclarations(imports: readonly ModuleImport[]): string {
  return imports
    .flatMap(({ bindings }, at) =>
      bindings.map(({ local, exported }) => {
        const member = exported === undefined ? '' : `[${JSON.stringify(exported)}]`;
        return `const ${local}=__modules[${at}]${member};`;
      }),
    )
    .join('');
}
