import { parse, type Node } from 'acorn';
import type { TemplateSource } from '../config/render-config.js';
import { excerptOf } from '../config/excerpt.js';
import type { CompiledTemplate, TemplateTag } from './compiled-template.js';
import { TemplateCompileError } from './faults.js';
import { parseTemplate, type TemplatePart } from './parse-template.js';
import { firstQuotedTag } from './quoted-tags.js';

/** Values the render function takes on each call; everything else is bound once. */
const CALL_PARAMETERS: readonly string[] = ['item', 'source', 'props', 'renderSubject', 'args'];

/**
 * Turns a template into the source of a function (docs/architecture.md#templates). Line n of the program is line n of the template, so that a
 * stack of the engine is a place in the template. Throws TemplateCompileError.
 *
 * `bound` names what the template may use besides its call parameters: constants of the closure, since a lookup in the
 * compartment's global scope costs more than the whole interpolation.
 */
export function compileTemplate(
  source: TemplateSource,
  bound: readonly string[],
  parameters: readonly string[] = CALL_PARAMETERS,
): CompiledTemplate {
  const parts = parseTemplate(source);
  const plain = programOf(parts, bound, parameters, false, source);
  const names = refuseForbidden(source, plain);
  refuseMarks(source, plain);
  const traced = programOf(parts, bound, parameters, true, source);
  const readsContext = names.has('extraContext');
  const tags = parts.map(tagOf);
  const quoted = tags[firstQuotedTag(parts) ?? -1];
  return { source, program: plain.text, tracedProgram: traced.text, tags, readsContext, quoted };
}

/** Text that the template writes while `capture` runs its function is given back, and stands nowhere else. */
const CAPTURE = 'const capture=__c((__f)=>{const __k=__o;__o="";try{__f();return __o;}finally{__o=__k;}});';

/** Ends the template's own part and the render function. */
const END = '\n}return __o;}';

interface Program {
  readonly text: string;
  /** Where the template's own part begins. */
  readonly bodyAt: number;
  /** Where in the text the code of each tag begins. */
  readonly codes: readonly { readonly at: number; readonly part: TemplatePart & { readonly code: string } }[];
}

function tagOf(part: TemplatePart): TemplateTag {
  return { kind: part.kind, line: part.line, column: part.column, code: part.kind === 'text' ? '' : part.code };
}

function programOf(
  parts: readonly TemplatePart[],
  bound: readonly string[],
  parameters: readonly string[],
  traced: boolean,
  source: TemplateSource,
): Program {
  const names = [...new Set(bound)].join(',');
  let text = `(function(__b){"use strict";const {__w,__s,__t,__c,${names}}=__b;return function({${parameters.join(',')}}){let __o="";`;
  if (parts.some((part) => part.kind !== 'text' && /\bcapture\b/.test(part.code))) text += CAPTURE;
  // A block of its own: what a template declares may have the name of a parameter that came later.
  text += '{';
  const bodyAt = text.length;
  let line = 1;
  const codes: { at: number; part: TemplatePart & { readonly code: string } }[] = [];
  parts.forEach((part, tag) => {
    text += '\n'.repeat(Math.max(0, part.line - line));
    line = Math.max(line, part.line);
    const [before, code, after] = statement(part, tag, traced);
    if (part.kind !== 'text') codes.push({ at: text.length + before.length, part });
    text += before + code + after;
    line += newlines(code + after);
  });
  return { text: `${text}${END};})\n//# sourceURL=template:${encodeURIComponent(source.name)}`, bodyAt, codes };
}

type Statement = readonly [before: string, code: string, after: string];

function statement(part: TemplatePart, tag: number, traced: boolean): Statement {
  if (part.kind === 'text')
    return traced ? [`__o+=__t(${tag},`, literal(part.text), ');'] : ['__o+=', literal(part.text), ';'];
  // A line break, only where a comment at the end of the code would swallow what follows: the lines are counted.
  const end = /\/\/[^\n]*$/.test(part.code) ? '\n' : '';
  if (part.kind === 'code') return ['', part.code, `${end};`];
  const write = part.kind === 'word' ? '__w' : '__s';
  return traced
    ? [`__o+=__t(${tag},${write}((`, part.code, `${end}),${tag}));`]
    : [`__o+=${write}((`, part.code, `${end}),${tag});`];
}

function newlines(text: string): number {
  return text.split('\n').length - 1;
}

/** SES refuses source that contains import expressions or HTML comment marks, wherever they stand: keep text free of both. */
function literal(text: string): string {
  return JSON.stringify(text)
    .replace(/[<>\u2028\u2029]/g, (found) => `\\u${found.charCodeAt(0).toString(16).padStart(4, '0')}`)
    .replace(/import/g, 'im\\u0070ort');
}

const FORBIDDEN: Readonly<Record<string, string>> = {
  AwaitExpression: 'await',
  YieldExpression: 'yield',
  ImportExpression: 'import()',
  MetaProperty: 'a meta property',
  DebuggerStatement: 'debugger',
};

/**
 * Async code, generators and imports are refused: nothing may outlive the call or run where no timeout reaches it. Gives
 * the names that the code uses.
 */
function refuseForbidden(source: TemplateSource, program: Program): ReadonlySet<string> {
  const names = new Set<string>();
  visit(parsed(source, program), (node) => {
    const { async, generator, start } = node as Node & { async?: boolean; generator?: boolean };
    if (node.type === 'Identifier' && start >= program.bodyAt) names.add((node as Node & { name: string }).name);
    const what =
      FORBIDDEN[node.type] ?? (async === true ? 'an async function' : generator === true ? 'a generator' : undefined);
    if (what === undefined) return;
    throw errorAt(source, program, start, `${what} is not allowed in a template: render code is synchronous and pure`);
  });
  return names;
}

function parsed(source: TemplateSource, program: Program): Node {
  try {
    return parse(program.text, { ecmaVersion: 2022, sourceType: 'script' });
  } catch (error) {
    const { pos = 0, message } = error as SyntaxError & { pos?: number };
    throw errorAt(source, program, pos, message.replace(/ \(\d+:\d+\)$/, ''));
  }
}

/** What SES takes for an HTML comment or an import expression, even in a string of the template's code. */
const MARKS = /<!--|-->|(?:^|[^.]|\.\.\.)\bimport\s*(?:\(|\/[/*])/;

function refuseMarks(source: TemplateSource, program: Program): void {
  const found = MARKS.exec(program.text);
  if (found === null) return;
  const mark = found[0].includes('import') ? 'import(' : found[0];
  const reason = `code can't hold "${mark}", not even in a string: part it by a blank, or join the string of two`;
  throw errorAt(source, program, found.index + Math.max(0, found[0].indexOf('import')), reason);
}

function visit(node: Node, see: (node: Node) => void): void {
  see(node);
  for (const value of Object.values(node)) {
    for (const child of Array.isArray(value) ? value : [value]) {
      if (typeof child === 'object' && child !== null && typeof (child as Node).type === 'string')
        visit(child as Node, see);
    }
  }
}

/** The error at a place of the program, told as the place of the template that it comes from. */
function errorAt(source: TemplateSource, program: Program, offset: number, reason: string): TemplateCompileError {
  const { at, part } = program.codes.findLast((code) => code.at <= offset) ?? { at: 0, part: NO_CODE };
  const code = part.code.slice(0, Math.max(0, offset - at));
  const line = part.line + newlines(code);
  const column = code.length - (code.lastIndexOf('\n') + 1) + (code.includes('\n') ? 1 : part.column);
  const place = { template: source.name, file: source.file, line: line + source.firstLine - 1, column };
  const beyond = offset > at + part.code.length && offset >= program.text.lastIndexOf(END);
  const hint = beyond ? ' (at the end of the template: is a block left open?)' : '';
  return new TemplateCompileError(place, reason + hint, excerptOf(source.text, line, source.firstLine));
}

const NO_CODE = { code: '', line: 1, column: 1 } as const;
