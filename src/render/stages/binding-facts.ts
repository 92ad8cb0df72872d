import { isController } from '../../config/controller-resources.js';
import type { RenderConfig } from '../../config/render-config.js';
import { deepFrozen } from '../../template/template-host.js';
import type { TemplateCall } from '../../template/template-io.js';
import type { RenderPlan } from '../session/plan.js';

/**
 * What a bindings template sees besides `extraContext` (decision 0023, "Component identity and inputs"): made for it alone,
 * and the same in every render of a configuration but for the resources that the cluster does not know.
 */
export function bindingFacts(
  plan: RenderPlan,
  absent: ReadonlySet<string>,
): Pick<TemplateCall, 'plan' | 'paths' | 'settings'> {
  const { config } = plan;
  return deepFrozen({ plan: planOf(plan, absent), paths: pathsOf(config), settings: settingsOf(config) });
}

/** Names of what the configuration has, and of no objects. */
function planOf({ config, groups }: RenderPlan, absent: ReadonlySet<string>): object {
  return {
    resources: config.watchedResources
      .filter((one) => !isController(one) && !absent.has(one.alias))
      .map(({ alias, apiVersion, kind }) => ({ alias, apiVersion, kind })),
    groups: [...groups.values()].map(({ name, kind }) => ({ name, kind })),
    outputs: config.outputs.map(({ name, kind, sensitive }) => ({ name, kind, sensitive })),
  };
}

/** HAProxy runs in the directory of its files, so their names are paths. Rendered resources become no files. */
function pathsOf({ outputs }: RenderConfig): object {
  const files = outputs.filter(({ kind, content }) => kind !== 'resources' && content.from === 'template');
  return {
    files: files.map(({ name }) => name),
    directories: outputs.flatMap(({ name: path, content }) =>
      content.from === 'cell' ? [{ path, group: content.group, cell: content.cell }] : [],
    ),
  };
}

/** The checker's command is left out: what stands in its arguments may be nobody's business. */
function settingsOf({ check, admission, render }: RenderConfig): object {
  const { timeoutMs, memoryMiB, concurrency } = check;
  return { check: { timeoutMs, memoryMiB, concurrency }, admission: { ...admission }, render: { ...render } };
}
