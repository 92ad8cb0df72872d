import { basename, dirname, join } from 'node:path';
import { type Diagnostics, fieldName, type FieldPath, hintFor, type Place } from './diagnostics.js';
import { excerptOf } from './excerpt.js';
import type { ConfigDiagnostic, OutputKind, TemplateSource } from './render-config.js';
import { type RawTemplate, shown } from './schema.js';
import { offsetInFile } from './template-place.js';

/** Text of a template file beside the document, or why it can't be used and which files there are. */
export type ReadTemplate = (
  name: string,
) => { readonly text: string } | { readonly problem: string; readonly files?: readonly string[] };

/** A mistake in a template, at a line and column (from 1) of its own text. */
export interface TemplateMistake {
  readonly line: number;
  readonly column: number;
  readonly message: string;
}

/** What is wrong with a template itself; `kind` is that of the text that it writes, where that is fixed. */
export type CheckTemplate = (source: TemplateSource, kind?: OutputKind) => readonly TemplateMistake[];

/** What a template is called, and what it writes: a snippet writes what its caller does. */
interface TemplateUse {
  readonly name: string;
  readonly kind?: OutputKind;
}

export type TemplateLookup = Pick<Templates, 'of'>;

/** Finds the text of each template and the line of a file on which it begins. */
export class Templates {
  readonly faults: ConfigDiagnostic[] = [];

  constructor(
    /** The file that inline templates stand in; undefined for an object. */
    private readonly document: { readonly file: string; readonly text: string } | undefined,
    private readonly read: ReadTemplate,
    private readonly check: CheckTemplate,
    private readonly diagnostics: Diagnostics,
  ) {}

  of(use: TemplateUse, { template, templateFile }: RawTemplate, path: FieldPath): TemplateSource {
    if ((template === undefined) === (templateFile === undefined)) {
      this.diagnostics.add(path, 'needs either template (the text) or templateFile (a file beside this one)');
    }
    return templateFile === undefined
      ? this.#inline(use, template ?? '', [...path, 'template'])
      : this.#fromFile(use, templateFile, [...path, 'templateFile']);
  }

  #inline(use: TemplateUse, text: string, path: FieldPath): TemplateSource {
    return this.document === undefined
      ? this.#inObject(use, text, path)
      : this.#inDocument(use, text, path, this.document);
  }

  #inObject({ name, kind }: TemplateUse, text: string, path: FieldPath): TemplateSource {
    const source: TemplateSource = { name, text, file: fieldName(path), firstLine: 1 };
    for (const { message, ...place } of this.#mistakesOf(source, kind))
      this.#tell(path, source.file, place, message, text);
    return source;
  }

  #inDocument(
    { name, kind }: TemplateUse,
    text: string,
    path: FieldPath,
    document: { readonly file: string; readonly text: string },
  ): TemplateSource {
    const scalar = this.diagnostics.scalarAt(path);
    const isBlock = scalar?.type === 'BLOCK_LITERAL' || scalar?.type === 'BLOCK_FOLDED';
    const firstLine = scalar === undefined ? 1 : this.diagnostics.lineOf(scalar) + (isBlock ? 1 : 0);
    const source: TemplateSource = { name, text, file: basename(document.file), firstLine };
    for (const { line, column, message } of this.#mistakesOf(source, kind)) {
      const place =
        scalar === undefined
          ? { line: firstLine, column }
          : this.diagnostics.placeAt(offsetInFile(scalar, document.text, line, column));
      this.#tell(path, document.file, place, message, document.text);
    }
    return source;
  }

  #fromFile({ name, kind }: TemplateUse, file: string, path: FieldPath): TemplateSource {
    const found = this.read(file);
    if ('problem' in found) {
      this.diagnostics.add(path, `${shown(file)} ${found.problem}${hintFor(file, found.files ?? [])}`);
    }
    const source: TemplateSource = { name, text: 'text' in found ? found.text : '', file, firstLine: 1 };
    for (const { line, column, message } of this.#mistakesOf(source, kind)) {
      this.#tell(path, join(dirname(this.document?.file ?? ''), file), { line, column }, message, source.text);
    }
    return source;
  }

  #mistakesOf(source: TemplateSource, kind: OutputKind | undefined): readonly TemplateMistake[] {
    // Renders mark the places of groups and the names of backends with them.
    const at = source.text.search(/[\0\u0001]/);
    const found = source.text[at] === '\0' ? 'NUL' : 'U+0001';
    if (at !== -1) return [{ ...placeOf(source.text, at), message: `a template can hold no ${found} character` }];
    return this.check(source, kind);
  }

  #tell(path: FieldPath, file: string, place: Place, message: string, text: string): void {
    const excerpt = excerptOf(text, place.line);
    this.faults.push({ file, ...place, field: fieldName(path), message: `${message}\n${excerpt}` });
  }
}

function placeOf(text: string, at: number): Place {
  const lines = text.slice(0, at).split('\n');
  return { line: lines.length, column: (lines.at(-1)?.length ?? 0) + 1 };
}
