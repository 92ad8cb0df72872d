import type { RenderConfig } from '../../config/render-config.js';
import type { ReviewWork } from '../../render/protocol/inspection.js';
import { aliasOf, describeInput, objectLabel, parseInputKey, parseInstanceKey } from '../../render/protocol/keys.js';
import type { Instance, Work } from './api.js';
import { filePosition } from './diagnostics.js';

const MAX_REASONS = 3;

/** Groups the instances by component and says why each one ran. */
export function describeWork({ executed, reused, removed }: ReviewWork, config: RenderConfig): Work {
  const kinds = new Map(config.watchedResources.map(({ alias, kind }) => [alias, kind]));
  const byComponent = new Map(config.components.map(({ name }): [string, Instance[]] => [name, []]));
  const add = (key: string, state: Instance['state'], why?: (object: string) => string): void => {
    const { component, source, namespace, name } = parseInstanceKey(key);
    const object = objectLabel(kinds.get(source) ?? source, namespace, name);
    byComponent.get(component)?.push({ object, state, ...(why !== undefined && { reason: why(object) }) });
  };
  for (const { key, changedInputs } of executed)
    add(key, 'executed', (object) => summarize(changedInputs.map((input) => reasonOf(input, object, kinds))));
  for (const key of removed) add(key, 'removed', () => 'its object was deleted or no longer matches');
  for (const key of reused) add(key, 'reused');
  const components = config.components.map(({ name, template: { file, firstLine } }) => ({
    name,
    ...(file !== '' && { position: filePosition({ file, line: firstLine }) }),
    instances: byComponent.get(name) ?? [],
  }));
  return { executed: executed.length, reused: reused.length, components };
}

function summarize(reasons: readonly string[]): string {
  if (reasons.length === 0) return 'first run for this object';
  const more = reasons.length > MAX_REASONS ? [`${reasons.length - MAX_REASONS} more inputs changed`] : [];
  return [...reasons.slice(0, MAX_REASONS), ...more].join('; ');
}

function reasonOf(input: string, own: string, kinds: ReadonlyMap<string, string>): string {
  const [read, first = '', ...rest] = parseInputKey(input);
  const kind = kinds.get(aliasOf(first)) ?? first;
  switch (read) {
    case 'find': {
      const object = objectLabel(kind, rest[0] ?? '', rest[1] ?? '');
      return object === own ? 'its object changed' : `it reads ${object}`;
    }
    case 'get':
      return `it reads each ${kind} of ${rest.join('/')}`;
    case 'list':
      return `it lists every ${kind}`;
    case 'select':
      return `the shared value ${first}/${rest.join(' ')} changed`;
    default:
      return `${describeInput(input)} changed`;
  }
}
