import type { AnyNode } from 'acorn';

/** Throws a compile error at an offset of the parsed text. */
export type Reject = (offset: number, reason: string) => never;

const FORBIDDEN: Readonly<Record<string, string>> = {
  AwaitExpression: 'await',
  YieldExpression: 'yield',
  ImportExpression: 'import()',
  MetaProperty: 'a meta property',
  DebuggerStatement: 'debugger',
};

/** Rejects code that could outlive the call or run where no timeout reaches it. */
export function rejectForbidden(node: AnyNode, where: 'template' | 'module', reject: Reject): void {
  const { async, generator } = node as { async?: boolean; generator?: boolean };
  const what =
    FORBIDDEN[node.type] ?? (async === true ? 'an async function' : generator === true ? 'a generator' : undefined);
  if (what !== undefined)
    reject(node.start, `${what} is not allowed in a ${where}: render code is synchronous and pure`);
}

/** What SES takes for an HTML comment or an import expression, even in a string. */
const MARKS = /<!--|-->|(?:^|[^.]|\.\.\.)\bimport\s*(?:\(|\/[/*])/;

export function rejectMarks(code: string, reject: Reject): void {
  const found = MARKS.exec(code);
  if (found === null) return;
  const mark = found[0].includes('import') ? 'import(' : found[0];
  const reason = `code cannot contain "${mark}", not even in a string: insert a space, or concatenate two strings`;
  reject(found.index + Math.max(0, found[0].indexOf('import')), reason);
}

/** Reports an error of the parser. */
export function rejectSyntax(error: unknown, reject: Reject): never {
  const { pos = 0, message } = error as SyntaxError & { pos?: number };
  return reject(pos, message.replace(/ \(\d+:\d+\)$/, ''));
}

export function visit(node: AnyNode, see: (node: AnyNode, parent?: AnyNode) => void, parent?: AnyNode): void {
  see(node, parent);
  for (const value of Object.values(node)) {
    for (const child of Array.isArray(value) ? value : [value]) {
      if (typeof child === 'object' && child !== null && typeof (child as AnyNode).type === 'string')
        visit(child as AnyNode, see, node);
    }
  }
}

/** Overwrites a range with `first` and spaces. Offsets and line numbers stay the same. */
export function blank(code: string, start: number, end: number, first: ' ' | ';'): string {
  return code.slice(0, start) + first + code.slice(start + 1, end).replace(/./g, ' ') + code.slice(end);
}
