import type { AnyNode, Identifier } from 'acorn';
import type { TemplateSource } from '../config/render-config.js';
import { NO_REFERENCES, type References, type SourceKind } from '../config/code/templates.js';
import { compiledModule, compileRendered } from './compile-all.js';
import { templateTree } from './compile-template.js';
import { TemplateCompileError } from './faults.js';
import { visit } from './syntax.js';

type Parents = ReadonlyMap<AnyNode, AnyNode | undefined>;

/** The globals that take a name, and what it is the name of. */
const ACCESSORS: ReadonlyMap<string, 'snippets' | 'groups'> = new Map([
  ['snippet', 'snippets'],
  ['values', 'groups'],
  ['count', 'groups'],
  ['shared', 'groups'],
]);

/** What a template or module names. Code that does not compile names nothing; its mistake is reported later. */
export function referencesOf(source: TemplateSource, kind?: SourceKind): References {
  try {
    const { imports } = kind === 'module' ? compiledModule(source) : compileRendered(source);
    const modules = imports.map(({ module }) => module);
    // A module has no accessors but those that a template passes to it.
    return {
      ...(kind === 'module' ? NO_REFERENCES : accessedNames(templateTree(source))),
      modules,
      settings: settingsIn(source.text),
    };
  } catch (error) {
    if (error instanceof TemplateCompileError) return NO_REFERENCES;
    throw error;
  }
}

const SETTING = /\bextraContext(?:\??\.|(?:\?\.)?\[['"])(\w+)|\{([^{}]*)\}\s*=\s*extraContext\b(?![.?[])/g;

/** The keys that the text takes from `extraContext` by name or by destructuring. */
function settingsIn(text: string): string[] {
  return [...text.matchAll(SETTING)].flatMap(([, key, pattern = '']) => key ?? pattern.match(/\w+/g) ?? []);
}

function accessedNames(tree: AnyNode): Omit<References, 'modules' | 'settings'> {
  const parents = new Map<AnyNode, AnyNode | undefined>();
  visit(tree, (node, parent) => parents.set(node, parent));
  const names = [...parents.keys()].filter(
    (node): node is Identifier => node.type === 'Identifier' && ACCESSORS.has(node.name) && isVariable(node, parents),
  );
  const found = { snippets: [] as (string | undefined)[], groups: [] as (string | undefined)[] };
  for (const node of names) {
    const scopes = names.flatMap((other) => (other.name === node.name ? (declaredIn(other, parents) ?? []) : []));
    if (scopes.some(({ start, end }) => start <= node.start && node.end <= end)) continue;
    found[ACCESSORS.get(node.name) ?? 'groups'].push(...nameGivenTo(node, parents));
  }
  return found;
}

/** The literal first argument of the call. `[undefined]` if it is computed, or if the accessor is passed on. */
function nameGivenTo(accessor: Identifier, parents: Parents): (string | undefined)[] {
  const member = parents.get(accessor);
  let callee: AnyNode = accessor;
  if (accessor.name === 'shared' && member?.type === 'MemberExpression' && !member.computed) {
    if (['publish', 'unique'].includes((member.property as Identifier).name)) return [];
    callee = member;
  }
  const call = parents.get(callee);
  const [first] = call?.type === 'CallExpression' && call.callee === callee ? call.arguments : [];
  if (first?.type === 'Literal') return [String(first.value)];
  const isPlain = first?.type === 'TemplateLiteral' && first.expressions.length === 0;
  return [isPlain ? (first.quasis[0]?.value.cooked ?? undefined) : undefined];
}

/** False for the name of a property, and for the exported name of a renamed import. */
function isVariable(node: AnyNode, parents: Parents): boolean {
  const parent = parents.get(node);
  if (parent?.type === 'MemberExpression') return parent.computed || parent.object === node;
  if (parent?.type === 'Property') return parent.computed || parent.value === node;
  return parent?.type !== 'ImportSpecifier' || parent.local === node;
}

/** The scope in which this identifier declares a variable, if it does. A `var` counts only for its block. */
function declaredIn(node: AnyNode, parents: Parents): AnyNode | undefined {
  const parent = parents.get(node);
  switch (parent?.type) {
    case 'Property':
      return parent.value === node ? declaredIn(parent, parents) : undefined;
    case 'AssignmentPattern':
      return parent.left === node ? declaredIn(parent, parents) : undefined;
    case 'ObjectPattern':
    case 'ArrayPattern':
    case 'RestElement':
      return declaredIn(parent, parents);
    case 'VariableDeclarator':
    case 'ImportSpecifier':
    case 'ImportNamespaceSpecifier':
      return parent.type !== 'VariableDeclarator' || parent.id === node
        ? parents.get(parents.get(parent) ?? parent)
        : undefined;
    case 'FunctionDeclaration':
      return parent.id === node ? parents.get(parent) : parent;
    case 'FunctionExpression':
    case 'ArrowFunctionExpression':
    case 'CatchClause':
      return parent.body === node ? undefined : parent;
    default:
      return undefined;
  }
}
