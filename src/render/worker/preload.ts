import { setImmediate } from 'node:timers/promises';
import type { RenderConfig } from '../../config/render-config.js';
import type { TemplateHost } from '../../template/template-host.js';
import { runBounded } from './run-bounded.js';

/** The top level of a module can run any code. */
const LIMIT_MS = 1_000;

/**
 * Evaluates templates and their modules while a new thread waits for its objects. Requests are answered in between.
 * Components that need an optional resource are left to their first use.
 */
export async function preloadTemplates(
  host: TemplateHost,
  { components, watchedResources }: RenderConfig,
): Promise<void> {
  const optional = new Set(watchedResources.filter((one) => one.optional).map(({ alias }) => alias));
  for (const { template, kind, requires, sources } of components) {
    if (sources.every((alias) => optional.has(alias)) || requires.some((alias) => optional.has(alias))) continue;
    await setImmediate();
    try {
      runBounded(() => host.preload(template, kind), LIMIT_MS);
    } catch {
      // The first render that needs the template reports this.
      return;
    }
  }
}
