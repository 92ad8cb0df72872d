import { BUILTIN_MODULE, type ModuleSpec } from '../../config/render-config.js';
import type { TemplateCompartment } from '../compartment.js';
import { type CompiledTemplate, type CompiledTemplates, innermostUrl, sourceUrl } from '../compiled-template.js';
import { shown, TemplateFault } from '../faults.js';
import { HELPERS } from '../helpers.js';
import type { TemplateKind } from '../interpolate.js';
import { markStateless } from './parse-once.js';

/** Exports of the built-in module. None reads an input, so a module sees only what its caller passes. */
export const BUILTIN_EXPORTS: readonly string[] = [...Object.keys(HELPERS), 'text', 'lines', 'fmt', 'rawLines'];

type Bindings = Readonly<Record<string, unknown>>;
/** Each call runs the module's top level again, and returns its exports. */
type Program = (bindings: Bindings) => Bindings;

/** Evaluates each module on first use, once per output kind: the kind decides how `text` quotes values. */
export class ModuleLoader {
  readonly #compiled: ReadonlyMap<string, CompiledTemplate | undefined>;
  readonly #programs = new Map<string, Program>();
  readonly #loaded = new Map<string, Bindings>();

  constructor(
    private readonly compartment: TemplateCompartment,
    modules: readonly ModuleSpec[],
    compiled: CompiledTemplates,
    private readonly helpersFor: (kind: TemplateKind) => Bindings,
  ) {
    this.#compiled = new Map(
      modules.flatMap(({ name, source, replaces }) => [
        [name, compiled.get(source)] as const,
        ...(replaces === undefined ? [] : [[replacedName(name), compiled.get(replaces)] as const]),
      ]),
    );
  }

  /** The exports of the module of each import, in order. */
  importsOf({ imports }: CompiledTemplate, kind: TemplateKind): readonly Bindings[] {
    return Object.freeze(
      imports.map(({ module, bindings }) =>
        this.#exports(
          module,
          bindings.map(({ exported }) => exported),
          kind,
        ),
      ),
    );
  }

  exportOf(module: string, name: string): unknown {
    return this.#exports(module, [name], 'text')[name];
  }

  /** Loads the module that this one replaces only if one of the names needs it. */
  #exports(module: string, names: readonly (string | undefined)[], kind: TemplateKind): Bindings {
    const own = this.#load(module, kind);
    if (!this.#compiled.has(replacedName(module)) || names.every((name) => name === undefined || name in own))
      return own;
    return Object.freeze({ ...this.#load(replacedName(module), kind), ...own });
  }

  /** The module whose code threw the error, if any. */
  throwerOf(error: unknown): CompiledTemplate | undefined {
    const url = innermostUrl(error);
    return [...this.#compiled.values()].find((module) => module !== undefined && sourceUrl(module.source) === url);
  }

  #load(name: string, kind: TemplateKind): Bindings {
    const key = `${kind} ${name}`;
    const exports =
      this.#loaded.get(key) ?? (name === BUILTIN_MODULE ? this.#builtin(kind) : this.#evaluate(name, kind));
    this.#loaded.set(key, exports);
    return exports;
  }

  #builtin(kind: TemplateKind): Bindings {
    const helpers = this.helpersFor(kind);
    return Object.freeze(Object.fromEntries(BUILTIN_EXPORTS.map((name) => [name, helpers[name]])));
  }

  #evaluate(name: string, kind: TemplateKind): Bindings {
    const compiled = this.#compiled.get(name);
    if (compiled === undefined) throw new TemplateFault(`unknown module ${shown(name)}`);
    const run = this.#programs.getOrInsertComputed(name, () => this.compartment.evaluate(compiled.program) as Program);
    return run({
      ...this.compartment.globals,
      __modules: this.importsOf(compiled, kind),
      __moduleFreeze: freezeConstant,
    });
  }
}

/** No module's own name has a space. */
function replacedName(module: string): string {
  return `${module} shipped`;
}

/** Also freezes functions and their `prototype`. A frozen value is an earlier constant, a helper or part of the language. */
function freezeConstant(value: unknown): unknown {
  if (Object.isFrozen(value)) return value;
  Object.freeze(value);
  if (typeof value === 'function') markStateless(value);
  for (const property of Object.values(Object.getOwnPropertyDescriptors(value))) freezeConstant(property.value);
  return value;
}
