import type { Diagnostics } from '../mistakes/diagnostics.js';
import type { RenderConfig } from '../render-config.js';

/**
 * Groups whose results are never used: no output names them or takes its files from them, no other group consumes them,
 * and they have no effect in the cluster.
 */
export function refuseUnusedGroups(
  { components, outputs, snippets, modules = [] }: RenderConfig,
  diagnostics: Diagnostics,
): void {
  const texts = [
    ...outputs.flatMap(({ content }) => (content.from === 'template' ? [content.template] : [])),
    ...modules.map(({ source }) => source),
    ...snippets.map(({ template }) => template),
  ].map(({ text }) => text);
  const used = new Set([
    ...components.flatMap(({ consumes, optionalConsumes }) => [...consumes, ...optionalConsumes]),
    ...outputs.flatMap(({ content }) => (content.from === 'cell' ? [content.group] : [])),
    ...components
      .filter(({ effects }) => effects.some((effect) => effect !== 'publishValue'))
      .map(({ group }) => group),
  ]);
  const first = new Map([...components].reverse().map(({ group, name }) => [group, name]));
  for (const [group, name] of first) {
    if (used.has(group) || texts.some((text) => text.includes(group))) continue;
    const message = `no output calls the group "${group}", so what its components write would be lost; write <%~ group('${group}') %> in one, or read it by values('${group}', ...)`;
    diagnostics.add(['spec', 'components', name, 'group'], message);
  }
}
