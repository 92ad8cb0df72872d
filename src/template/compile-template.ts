import { type AnyNode, type ImportDeclaration, parse } from 'acorn';
import type { TemplateSource } from '../config/render-config.js';
import { excerptOf } from '../config/mistakes/excerpt.js';
import { type CompiledTemplate, sourceUrl, type TemplateTag } from './compiled-template.js';
import { TemplateCompileError } from './faults.js';
import { importDeclarations, readImport } from './modules/imports.js';
import { parseTemplate, type TemplatePart } from './parse-template.js';
import { firstQuotedTag } from './quoted-tags.js';
import { blank, type Reject, rejectForbidden, rejectMarks, rejectSyntax, visit } from './syntax.js';
import { firstPartialValue } from './yaml-tags.js';

/** Values the render function takes on each call; everything else is bound once. */
export const CALL_PARAMETERS: readonly string[] = ['item', 'source', 'props', 'renderSubject', 'args'];

/**
 * Turns a template into the source of a function (docs/internals/architecture.md#templates). Line n of the program is line n of the template, so that a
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
  const frame = { source, bound, parameters, prelude: '' };
  const written = programOf(parts, frame, false);
  const reject: Reject = (offset, reason) => {
    throw errorAt(source, written, offset, reason);
  };
  const { names, declarations } = analyze(written, reject);
  rejectMarks(written.text, reject);
  const imports = declarations.map((node) => readImport(node, placeAt(written, node.start), reject));
  const body = withoutImports(parts, written, declarations);
  const linked = { ...frame, prelude: importDeclarations(imports) };
  const plain = programOf(body, linked, false);
  const traced = programOf(body, linked, true);
  const readsContext = names.has('extraContext');
  const tags = parts.map(tagOf);
  const partial = tags[firstPartialValue(parts) ?? -1];
  const misplaced = { haproxy: tags[firstQuotedTag(parts) ?? -1], yaml: partial, json: partial };
  return { source, program: plain.text, tracedProgram: traced.text, tags, readsContext, misplaced, imports };
}

/** The syntax tree of a template that compiles. Its globals are free variables in it. */
export function templateTree(source: TemplateSource): AnyNode {
  const frame = { source, bound: [], parameters: [], prelude: '' };
  return parse(programOf(parseTemplate(source), frame, false).text, PARSER_OPTIONS);
}

const PARSER_OPTIONS = { ecmaVersion: 2022, sourceType: 'script', allowImportExportEverywhere: true } as const;

/** `capture` returns the text that its function writes, instead of adding it to the output. */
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

/** What surrounds the template's own code. */
interface Frame {
  readonly source: TemplateSource;
  readonly bound: readonly string[];
  readonly parameters: readonly string[];
  readonly prelude: string;
}

function programOf(
  parts: readonly TemplatePart[],
  { source, bound, parameters, prelude }: Frame,
  traced: boolean,
): Program {
  const names = [...new Set(bound)].join(',');
  // No named parameter: it would be a variable that outlives the call.
  let text = `(function(){"use strict";const {__w,__s,__t,__c,__modules,${names}}=arguments[0];return function({${parameters.join(',')}}){let __o="";`;
  if (parts.some((part) => part.kind !== 'text' && /\bcapture\b/.test(part.code))) text += CAPTURE;
  // A block of its own: what a template declares may have the name of a parameter that came later.
  text += `{${prelude}`;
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
  return { text: `${text}${END};})\n//# sourceURL=${sourceUrl(source)}`, bodyAt, codes };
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

/** Rejects what a template may not contain. Returns the names that its code uses, and its imports. */
function analyze(
  program: Program,
  reject: Reject,
): { names: ReadonlySet<string>; declarations: readonly ImportDeclaration[] } {
  const names = new Set<string>();
  const declarations: ImportDeclaration[] = [];
  visit(parsed(program, reject), (node, parent) => {
    rejectForbidden(node, 'template', reject);
    if (node.type === 'Identifier' && node.start >= program.bodyAt) names.add(node.name);
    if (node.type.startsWith('Export')) reject(node.start, 'a template cannot export; move the code into spec.modules');
    if (node.type !== 'ImportDeclaration') return;
    if (parent?.start !== program.bodyAt - 1) reject(node.start, 'an import must be outside any block or function');
    declarations.push(node);
  });
  return { names, declarations };
}

function parsed(program: Program, reject: Reject): AnyNode {
  try {
    return parse(program.text, PARSER_OPTIONS);
  } catch (error) {
    return rejectSyntax(error, reject);
  }
}

function withoutImports(
  parts: readonly TemplatePart[],
  program: Program,
  declarations: readonly ImportDeclaration[],
): readonly TemplatePart[] {
  const text = declarations.reduce((code, { start, end }) => blank(code, start, end, ';'), program.text);
  const changed = new Map<TemplatePart, TemplatePart>(
    program.codes.map(({ at, part }) => [part, { ...part, code: text.slice(at, at + part.code.length) }]),
  );
  return parts.map((part) => changed.get(part) ?? part);
}

function codeAt(program: Program, offset: number): Program['codes'][number] {
  return program.codes.findLast((code) => code.at <= offset) ?? { at: 0, part: NO_CODE };
}

/** The place in the template that an offset of the program comes from. */
function placeAt(program: Program, offset: number): { line: number; column: number } {
  const { at, part } = codeAt(program, offset);
  const code = part.code.slice(0, Math.max(0, offset - at));
  const column = code.length - (code.lastIndexOf('\n') + 1) + (code.includes('\n') ? 1 : part.column);
  return { line: part.line + newlines(code), column };
}

function errorAt(source: TemplateSource, program: Program, offset: number, reason: string): TemplateCompileError {
  const { at, part } = codeAt(program, offset);
  const { line, column } = placeAt(program, offset);
  const place = { template: source.name, file: source.file, line: line + source.firstLine - 1, column };
  const beyond = offset > at + part.code.length && offset >= program.text.lastIndexOf(END);
  const hint = beyond ? ' (at the end of the template: is a block left open?)' : '';
  return new TemplateCompileError(place, reason + hint, excerptOf(source.text, line, source.firstLine));
}

const NO_CODE = { kind: 'code', code: '', line: 1, column: 1 } as const;
