import type { AnyNode } from 'acorn';
import type { TemplateSource } from '../config/render-config.js';
import { templateTree } from './compile-template.js';
import { visit } from './syntax.js';

/**
 * The aliases that a template reads as `resources.ALIAS`, or `any` if it uses `resources` in another way. A property of
 * that name counts too, because a snippet can get the stores through its arguments.
 */
export function storesRead(source: TemplateSource): readonly string[] | 'any' {
  const aliases: (string | undefined)[] = [];
  visit(templateTree(source), (node, parent) => {
    const member = parent?.type === 'MemberExpression' ? parent : undefined;
    if (member?.property === node && propertyOf(member) !== undefined) return;
    const name = node.type === 'Identifier' ? node.name : propertyOf(node);
    if (name === 'resources') aliases.push(member?.object === node ? propertyOf(member) : undefined);
  });
  return aliases.every((alias) => alias !== undefined) ? aliases : 'any';
}

/** The `b` of `a.b` and `a['b']`. */
function propertyOf(node: AnyNode): string | undefined {
  if (node.type !== 'MemberExpression') return undefined;
  const { property, computed } = node;
  if (property.type === 'Literal') return String(property.value);
  return property.type === 'Identifier' && !computed ? property.name : undefined;
}
