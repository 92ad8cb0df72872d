import type { Diagnostics } from '../mistakes/diagnostics.js';
import type { RenderConfig } from '../render-config.js';
import type { CheckTemplate } from '../code/templates.js';

/** Checks each `quarantineFallbacks` as an import of that function. */
export function checkFallbacks(config: RenderConfig, check: CheckTemplate, diagnostics: Diagnostics): void {
  for (const { alias, quarantineFallbacks: named } of config.watchedResources) {
    if (named === undefined) continue;
    const text = `import { ${named.function} as fallbacks } from '${named.module}';`;
    for (const { message } of check({ name: alias, text, file: '', firstLine: 1 }, 'module', config.modules ?? []))
      diagnostics.add(['spec', 'watchedResources', alias, 'quarantineFallbacks'], message);
  }
}
