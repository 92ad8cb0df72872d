import type { RenderConfig, TemplateSource } from '../config/render-config.js';
import { compileTemplate } from './compile-template.js';
import type { CompiledTemplate, CompiledTemplates } from './compiled-template.js';
import { compileModule } from './modules/compile-module.js';
import { precompiled } from './precompiled.js';
import { BOUND_NAMES, renderedOf } from './template-host.js';
import type { TemplateCall } from './template-io.js';

/** What a bindings template is called with. */
const BINDINGS_PARAMETERS: readonly (keyof TemplateCall)[] = ['plan', 'paths', 'settings', 'extraContext'];

/** Loading a configuration compiles its templates to check them. Its render threads then need the same result. */
const known = new WeakMap<TemplateSource, CompiledTemplate>();

/** Compiles a template that is not one of bindings, or throws TemplateCompileError. */
export function compileRendered(source: TemplateSource): CompiledTemplate {
  return known.getOrInsertComputed(
    source,
    () => precompiled('template', source) ?? compileTemplate(source, BOUND_NAMES),
  );
}

/** Compiles a module once, or throws TemplateCompileError. */
export function compiledModule(source: TemplateSource): CompiledTemplate {
  return known.getOrInsertComputed(source, () => precompiled('module', source) ?? compileModule(source));
}

/** Compiles every template and module of a configuration, or throws the first TemplateCompileError. */
export function compileAll(config: RenderConfig): CompiledTemplates {
  const bindings = config.components.flatMap((component) => component.bindings ?? []);
  const modules = (config.modules ?? []).flatMap(({ source, replaces }) => (replaces ? [source, replaces] : [source]));
  return new Map([
    ...modules.map((source) => [source, compiledModule(source)] as const),
    ...renderedOf(config).map((source) => [source, compileRendered(source)] as const),
    ...bindings.map((source) => [source, compileTemplate(source, BOUND_NAMES, BINDINGS_PARAMETERS)] as const),
  ]);
}
