import { isController } from '../../config/resources/controller-resources.js';
import type { RenderConfig } from '../../config/render-config.js';
import { deepFrozen } from '../../template/template-host.js';
import type { TemplateCall } from '../../template/template-io.js';
import type { RenderPlan } from '../session/plan.js';

/**
 * What a bindings template can read besides `extraContext`. It depends only on the configuration and on which optional
 * resources are absent.
 */
export function bindingFacts(
  plan: RenderPlan,
  absent: ReadonlySet<string>,
): Pick<TemplateCall, 'plan' | 'paths' | 'settings'> {
  const { config } = plan;
  return deepFrozen({ plan: planOf(plan, absent), paths: pathsOf(config), settings: settingsOf(config) });
}

function planOf({ config, groups }: RenderPlan, absent: ReadonlySet<string>): object {
  return {
    resources: config.watchedResources
      .filter((one) => !isController(one) && !absent.has(one.alias))
      .map(({ alias, apiVersion, kind }) => ({ alias, apiVersion, kind })),
    groups: [...groups.values()].map(({ name, kind }) => ({ name, kind })),
    outputs: config.outputs.map(({ name, kind, sensitive }) => ({ name, kind, sensitive })),
  };
}

/**
 * HAProxy runs in the output directory, so a file's name is also its path. Outputs of kind `resources` are not files.
 */
function pathsOf({ outputs }: RenderConfig): object {
  const files = outputs.filter(({ kind, content }) => kind !== 'resources' && content.from === 'template');
  return {
    files: files.map(({ name }) => name),
    directories: outputs.flatMap(({ name: path, content }) =>
      content.from === 'cell' ? [{ path, group: content.group, cell: content.cell }] : [],
    ),
  };
}

/** Omits the checker's command, because its arguments may be confidential. */
function settingsOf({ check, admission, render }: RenderConfig): object {
  const { timeoutMs, memoryMiB, concurrency } = check;
  return { check: { timeoutMs, memoryMiB, concurrency }, admission: { ...admission }, render: { ...render } };
}
