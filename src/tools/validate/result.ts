import { refLabel } from '../../render/protocol/keys.js';
import type { TracedFault } from '../../render/protocol/messages.js';
import type { RenderFault } from '../../render/protocol/render-fault.js';

export interface Failure {
  readonly message: string;
  /** Line of the assertion in the test file. */
  readonly line?: number;
  /** Lines that start with `-` are expected, and those with `+` are actual. */
  readonly diff?: string | undefined;
  readonly template?: { readonly file: string; readonly line: number } | undefined;
  readonly excerpt?: string | undefined;
  /** The object for which the template ran. */
  readonly object?: string | undefined;
}

export interface TestResult {
  readonly file: string;
  readonly line: number;
  readonly name: string;
  /** `error`: the test could not run to its end. */
  readonly status: 'passed' | 'failed' | 'error';
  readonly durationMs: number;
  readonly failures: readonly Failure[];
}

/** Ends a test whose assertions cannot be evaluated. */
export class TestAborted extends Error {
  override readonly name = 'TestAborted';
  readonly failures: readonly Failure[];

  constructor(
    readonly status: 'failed' | 'error',
    ...failures: readonly Failure[]
  ) {
    super(failures[0]?.message);
    this.failures = failures;
  }
}

export function originOf({ template, excerpt, object }: TracedFault): Omit<Failure, 'message'> {
  return {
    template: template && { file: template.file, line: template.line },
    excerpt,
    object: object && refLabel(object),
  };
}

export function describeRenderFault({ reason, place, excerpt }: RenderFault): Failure {
  return {
    message: `the render failed: ${reason}`,
    template: place && { file: place.file, line: place.line },
    excerpt,
  };
}

export function describeRejection(subject: string, faults: readonly TracedFault[]): readonly Failure[] {
  const message = `the checker rejects ${subject}`;
  if (faults.length === 0) return [{ message }];
  return faults.map((fault) => ({ message: fault.text ? `${message}: ${fault.text}` : message, ...originOf(fault) }));
}
