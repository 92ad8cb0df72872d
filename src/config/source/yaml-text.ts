import { Lexer, LineCounter, parseAllDocuments, type Document, type YAMLParseError } from 'yaml';
import { pasteMistake } from './pasted-text.js';

/** Characters: an object ends at 1.5 MiB in etcd, and the parser takes 4 s for the worst MiB known. */
export const MAX_CHARACTERS = 1.5 * 1024 * 1024;

/** The maximum nesting depth: more than a RenderConfig needs, and far less than overflows the stack. */
export const MAX_YAML_DEPTH = 100;

/** The first errors tell; what follows mostly comes from them. */
const MAX_SYNTAX_ERRORS = 10;

export interface SyntaxMistake {
  readonly offset: number;
  readonly message: string;
}

export type YamlText =
  | {
      readonly kind: 'document';
      readonly document: Document;
      readonly lines: LineCounter;
      /** The text is valid YAML in spite of it, so it counts only if the document is refused. */
      readonly pasted: SyntaxMistake | undefined;
    }
  | { readonly kind: 'broken'; readonly mistakes: readonly SyntaxMistake[]; readonly lines: LineCounter };

/** YAML 1.2 allows a lone CR as a line break, but the parser does not. Offsets stay the same. */
export function normalizeLineEnds(text: string): string {
  return text.replace(/\r(?!\n)/g, '\n');
}

/** Parses the one document of a text; empty ones beside it are passed over. Keys that stand twice are left to the reader. */
export function parseYamlText(given: string): YamlText {
  const text = normalizeLineEnds(given);
  const lines = linesOf(text);
  const broken = (...mistakes: readonly SyntaxMistake[]): YamlText => ({ kind: 'broken', mistakes, lines });
  if (text.length > MAX_CHARACTERS)
    return broken({ offset: 0, message: `is larger than ${MAX_CHARACTERS} characters` });
  const deep = findDeepNesting(text);
  if (deep !== undefined) return broken({ offset: deep, message: `nests deeper than ${MAX_YAML_DEPTH} levels` });
  const parsed = parseAllDocuments(text, { uniqueKeys: false, prettyErrors: false });
  // An empty stream is an array too, of no document.
  const documents: readonly Document.Parsed[] = 'empty' in parsed ? [] : parsed;
  const errors = documents.flatMap((document) => document.errors);
  const pasted = documents.map((document) => pasteMistake(document, text)).find(Boolean);
  if (errors.length > 0) return pasted ? broken(pasted) : broken(...oneEachLine(errors, lines));
  const [document, second] = documents.filter(
    ({ contents }) => contents !== null && contents.range[0] < contents.range[1],
  );
  if (document === undefined)
    return broken({ offset: 0, message: 'the file is empty; a RenderConfig document is expected' });
  if (second === undefined) return { kind: 'document', document, lines, pasted };
  return broken({ offset: second.range[0], message: 'a second document; the file must contain only the RenderConfig' });
}

/** Counted here, since the parser passes over some line breaks where the text is no YAML. */
export function linesOf(text: string): LineCounter {
  const lines = new LineCounter();
  for (let at = 0; at !== -1; at = text.indexOf('\n', at) + 1 || -1) lines.addNewLine(at);
  return lines;
}

/**
 * Offset of what nests too deeply, found without any recursion: the parser takes 20 s for a MiB of `[`, and `- - - ...`
 * ends the process. A thousand levels of indentation overflow its stack or not, depending on the JIT.
 */
function findDeepNesting(text: string): number | undefined {
  let offset = 0;
  let open = 0;
  /** How much was open within each bracket when it began: a comma ends what is more. */
  let brackets: number[] = [];
  /** The indentation of each enclosing block, and of the current line. */
  const indents: number[] = [];
  for (const token of new Lexer().lex(text)) {
    const isIndicator = token === '-' || token === '?' || token === ':';
    if (isIndicator && open === 0) {
      const indent = text.slice(text.lastIndexOf('\n', offset) + 1, offset + 1).search(/[^ ]/);
      while ((indents.at(-1) ?? -1) >= indent) indents.pop();
      open = indents.push(indent) - 1;
    }
    if (token === '[' || token === '{') brackets.push(++open);
    else if (token === ']' || token === '}') open = (brackets.pop() ?? 1) - 1;
    else if (token === ',') open = brackets.at(-1) ?? open;
    else if (isIndicator) open++;
    else if (token === FLOW_ERROR) brackets = [];
    else if (brackets.length === 0 && /^[\r\n]/.test(token)) open = 0;
    if (open > MAX_OPEN) return offset;
    if (!MARKS.has(token)) offset += token.length;
  }
  return undefined;
}

/** A level of JSON opens two: its bracket, and the colon before it. What is read is counted once more, by its levels. */
const MAX_OPEN = 2 * MAX_YAML_DEPTH + 1;

/** The lexer's mark where a line ends all brackets, since it is not indented as they are. */
const FLOW_ERROR = '\x18';

/** Tokens of the lexer that are not in the text: begin of a document, end of a flow collection, begin of a scalar. */
const MARKS: ReadonlySet<string> = new Set(['\x02', FLOW_ERROR, '\x1f']);

function oneEachLine(errors: readonly YAMLParseError[], lines: LineCounter): readonly SyntaxMistake[] {
  const byLine = new Map<number, SyntaxMistake>();
  for (const error of errors) {
    const [offset] = error.pos;
    const { line } = lines.linePos(offset);
    if (!byLine.has(line)) byLine.set(line, { offset, message: `is not valid YAML: ${syntaxCause(error)}` });
  }
  return [...byLine.values()].slice(0, MAX_SYNTAX_ERRORS);
}

/** The parser quotes a value that begins with `|` or `>`, which can be a password. */
export function syntaxCause({ code, message }: YAMLParseError): string {
  if (message.startsWith('Block scalar header'))
    return 'text after "|" or ">"; put a value that begins with one in quotes';
  return HINTS[code] ?? message;
}

/** Replaces parser messages that use terms of the YAML grammar and suggest no fix. */
const HINTS: { readonly [Code in YAMLParseError['code']]?: string } = {
  BLOCK_AS_IMPLICIT_KEY: 'a second ": " in the line; put a value that holds one in quotes',
  TAB_AS_INDENT: 'a tab at the beginning of the line; indent with spaces',
  MULTILINE_IMPLICIT_KEY: 'a name without ":" behind it, or a value that is not indented below its name',
  RESOURCE_EXHAUSTION: 'it nests too deeply',
};
