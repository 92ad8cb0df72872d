import { hintFor } from '../../config/mistakes/diagnostics.js';
import { BUILTIN_MODULE, type ModuleSpec } from '../../config/render-config.js';
import type { TemplateMistake } from '../../config/code/templates.js';
import { compiledModule } from '../compile-all.js';
import { CALL_PARAMETERS } from '../compile-template.js';
import type { CompiledTemplate, ModuleImport } from '../compiled-template.js';
import { shown, TemplateCompileError } from '../faults.js';
import { BOUND_NAMES } from '../template-host.js';
import { BUILTIN_EXPORTS } from './module-loader.js';

/** Finds unknown modules, unknown exports and cycles among the imports of one template or module. */
export function checkImports({ source, imports }: CompiledTemplate, modules: readonly ModuleSpec[]): TemplateMistake[] {
  const importer = modules.find((module) => module.source === source)?.name;
  return imports.flatMap((entry) => {
    const messages = unknownNames(entry, modules);
    const cycle = importer === undefined ? undefined : importPath(entry.module, importer, modules, new Set());
    if (cycle !== undefined)
      messages.push(`import cycle: ${[importer, ...cycle].join(' -> ')}; move the shared code into another module`);
    return messages.map((message) => ({ line: entry.line, column: entry.column, message }));
  });
}

function unknownNames({ module, bindings }: ModuleImport, modules: readonly ModuleSpec[]): string[] {
  const spec = moduleNamed(module, modules);
  if (spec === undefined && module !== BUILTIN_MODULE) {
    const names = [BUILTIN_MODULE, ...modules.map(({ name }) => name)];
    return [`module ${shown(module)} is not in spec.modules${hintFor(module, names)}`];
  }
  const exports = module === BUILTIN_MODULE ? BUILTIN_EXPORTS : compiledByName(module, modules)?.exports;
  const replaced = spec?.replaces;
  return bindings.flatMap(({ exported }) => {
    if (exported === undefined || exports === undefined || exports.includes(exported)) return [];
    if (replaced !== undefined && compiledModule(replaced).exports?.includes(exported) === true) return [];
    const isTemplateOnly = module === BUILTIN_MODULE && [...BOUND_NAMES, ...CALL_PARAMETERS].includes(exported);
    const hint = isTemplateOnly ? '; pass it from the template as an argument' : hintFor(exported, exports);
    return [`module ${shown(module)} does not export ${shown(exported)}${hint}`];
  });
}

function importPath(from: string, to: string, modules: readonly ModuleSpec[], seen: Set<string>): string[] | undefined {
  if (from === to) return [to];
  if (seen.has(from)) return undefined;
  seen.add(from);
  for (const { module } of compiledByName(from, modules)?.imports ?? []) {
    const rest = importPath(module, to, modules, seen);
    if (rest !== undefined) return [from, ...rest];
  }
  return undefined;
}

/** Undefined for a module that does not compile. That is reported once, at the module. */
function compiledByName(name: string, modules: readonly ModuleSpec[]): CompiledTemplate | undefined {
  const source = moduleNamed(name, modules)?.source;
  try {
    return source && compiledModule(source);
  } catch (error) {
    if (error instanceof TemplateCompileError) return undefined;
    throw error;
  }
}

const indexes = new WeakMap<readonly ModuleSpec[], ReadonlyMap<string, ModuleSpec>>();

/** Indexed, because the search for cycles looks up every module once for each import. */
function moduleNamed(name: string, modules: readonly ModuleSpec[]): ModuleSpec | undefined {
  const index = indexes.getOrInsertComputed(modules, () => new Map(modules.map((module) => [module.name, module])));
  return index.get(name);
}
