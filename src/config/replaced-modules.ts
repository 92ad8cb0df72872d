import type { RenderConfig } from './render-config.js';
import { valueAt } from './schema-issues.js';
import type { ReadTemplate } from './templates.js';

/**
 * Links each module that replaces a shipped one to the original. A later release can then add an export without breaking
 * a replacement that was written before it.
 */
export function withReplacedModules(
  config: RenderConfig,
  shipped: unknown,
  read: ReadTemplate,
  directory: string,
): RenderConfig {
  const modules = config.modules?.map((module) => {
    const file = valueAt(shipped, ['spec', 'modules', module.name, 'file']);
    const found = module.source.inherited === true || typeof file !== 'string' ? undefined : read(file);
    if (found === undefined || 'problem' in found) return module;
    const name = `${module.name} (shipped module)`;
    const language = String(file).endsWith('.ts') && { language: 'typescript' as const };
    return {
      ...module,
      replaces: { ...language, name, text: found.text, file: `${directory}/${String(file)}`, firstLine: 1 },
    };
  });
  return modules === undefined ? config : { ...config, modules };
}
