import type { AnyNode, Property } from 'acorn';
import type { Reject } from '../syntax.js';
import { nameOf } from './imports.js';

const STATEFUL: Readonly<Record<string, string>> = {
  CallExpression: 'the result of a call',
  TaggedTemplateExpression: 'a tagged template',
  NewExpression: 'an object created with new',
  ClassExpression: 'a class',
};

export function statefulReason(what: string, fix = 'move it into a function'): string {
  return `${what} is not allowed at the top level of a module, because it could keep state between objects; ${fix}`;
}

/**
 * Accepts only expressions whose value a deep freeze makes immutable. Freezing does not reach captured variables, private
 * fields or the entries of a Map, and only a call, `new` or a class can create those.
 */
export function checkConstant(node: AnyNode, reject: Reject): void {
  for (const part of retainedParts(node, reject)) checkConstant(part, reject);
}

/** The subexpressions that can become part of the value. The others may run any code: it has nowhere to store a result. */
function retainedParts(node: AnyNode, reject: Reject): readonly AnyNode[] {
  switch (node.type) {
    // A function here captures only frozen constants, and the last three always yield a primitive.
    case 'Identifier':
    case 'ArrowFunctionExpression':
    case 'FunctionExpression':
    case 'TemplateLiteral':
    case 'UnaryExpression':
    case 'BinaryExpression':
      return [];
    case 'Literal':
      return /[gy]/.test(node.regex?.flags ?? '')
        ? reject(node.start, statefulReason('a regular expression with the g or y flag'))
        : [];
    case 'ArrayExpression':
      return node.elements.filter((element) => element !== null);
    case 'ObjectExpression':
      return node.properties;
    case 'Property':
      return [plainValue(node as Property, reject)];
    case 'SpreadElement':
      return [node.argument];
    case 'MemberExpression':
      return [node.object];
    case 'ChainExpression':
      return [node.expression];
    case 'LogicalExpression':
      return [node.left, node.right];
    case 'ConditionalExpression':
      return [node.consequent, node.alternate];
    default:
      return reject(node.start, statefulReason(STATEFUL[node.type] ?? 'this expression'));
  }
}

/** A getter or a `[Symbol.iterator]` would turn a member access or a spread into a call. A prototype would stay unfrozen. */
function plainValue({ start, kind, computed, key, value }: Property, reject: Reject): AnyNode {
  if (kind !== 'init') reject(start, statefulReason('a getter or setter', 'use a method'));
  if (computed || (key.type !== 'Identifier' && key.type !== 'Literal'))
    reject(start, statefulReason('a computed key', 'write the key as a string'));
  if (nameOf(key) === '__proto__') reject(start, statefulReason('__proto__', 'use a spread'));
  return value;
}
