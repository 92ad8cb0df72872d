import type { TemplateSource } from '../config/render-config.js';

/** Where in a template something stands. Lines and columns count from 1. */
export interface TemplatePlace {
  readonly template: string;
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

/**
 * A fault of the data or the template that ends one instance. `field` is the path in the source object when it is
 * known. The message says what is wrong and never carries more of a value than its author wrote there.
 */
export class TemplateFault extends Error {
  override readonly name = 'TemplateFault';
  readonly code = 'INSTANCE_FAULT';

  constructor(
    readonly reason: string,
    readonly field?: string,
    /** The interpolated value at fault, to find its field in the source object. */
    readonly value?: string,
    /** Number of the tag in its template. */
    readonly tag?: number,
    /** Place where it is no tag's, both from 1: in its template, or in the snippet that is `source`. */
    readonly place?: { readonly line: number; readonly column: number; readonly source?: TemplateSource },
  ) {
    super(field === undefined ? reason : `${field}: ${reason}`);
  }
}

/** The third argument of `fail()`. */
export interface FailOptions {
  readonly value?: unknown;
  readonly expected?: string | undefined;
  readonly fix?: string | undefined;
  /** Further fields that are rejected at once. */
  readonly also?: readonly (FailOptions & { readonly field: string; readonly reason: string })[] | undefined;
}

/** A field that a template rejects on purpose. Its author needs the value and the fix, not the template's code. */
export class FieldFault extends TemplateFault {
  declare readonly field: string;
  readonly given: string | number | boolean | undefined;
  readonly expected: string | undefined;
  readonly fix: string | undefined;
  declare readonly also: readonly FieldFault[];

  /** Converts the options here, so that no template code runs after the instance has ended. */
  constructor(field: string, reason: string, { value, expected, fix, also }: FailOptions = {}) {
    super(reason, field);
    this.given = isScalar(value) ? value : JSON.stringify(value ?? undefined);
    this.expected = expected ? String(expected) : undefined;
    this.fix = fix ? String(fix) : undefined;
    const further = [...(also ?? [])].map(
      (one) => new FieldFault(String(one.field), String(one.reason), { ...one, also: undefined }),
    );
    // A template that catches this fault must not be able to put anything else here.
    Object.defineProperty(this, 'also', { value: Object.freeze(further) });
  }
}

/** An instance or an output exceeds its size limit. */
export class SizeFault extends TemplateFault {
  constructor(
    action: 'writes' | 'contributes',
    limit: number,
    /** A sample of the output, to find the field that it came from. It can contain Secret data. */
    readonly values: readonly string[],
    setting = 'render.maxInstanceBytes',
  ) {
    super(`${action} more than ${limit} characters; the limit is ${setting}`);
  }
}

export function isScalar(value: unknown): value is string | number | boolean {
  return typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean';
}

// A template can catch one: what hangs on the class would outlive the call.
Object.freeze(TemplateFault);
Object.freeze(TemplateFault.prototype);
Object.freeze(SizeFault);
Object.freeze(SizeFault.prototype);
Object.freeze(FieldFault);
Object.freeze(FieldFault.prototype);

/** A template that can't be compiled. */
export class TemplateCompileError extends Error {
  override readonly name = 'TemplateCompileError';
  readonly code = 'TEMPLATE_INVALID';

  constructor(
    readonly place: TemplatePlace,
    readonly reason: string,
    readonly excerpt: string,
  ) {
    super(`${place.file}:${place.line}:${place.column}: template ${place.template}: ${reason}\n${excerpt}`);
  }
}

/** A value as it may be shown in a message: on one line, printable, at most 60 characters. */
export function shown(value: string): string {
  const printable = value.replace(/[^\x20-\x7e\u00a0-\u2027\u202a-\ud7ff\ue000-\ufffd]/g, (found) =>
    found === '\n'
      ? '\\n'
      : found === '\t'
        ? '\\t'
        : found === '\r'
          ? '\\r'
          : `\\u{${(found.codePointAt(0) ?? 0).toString(16)}}`,
  );
  return printable.length > 60 ? `"${printable.slice(0, 57)}..."` : `"${printable}"`;
}
