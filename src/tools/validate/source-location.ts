import { fieldName } from '../../config/mistakes/diagnostics.js';
import { singleLine } from '../../input/summary.js';
import { lineFinder } from '../../manifests/manifest-place.js';
import type { FieldPath } from '../../manifests/manifest-problem.js';
import type { DocumentText } from '../../manifests/manifest-text.js';
import { UsageError } from '../../util/usage-error.js';

/** A field of a test file. */
export class SourceLocation {
  private constructor(
    readonly file: string,
    private readonly lineOf: (path: FieldPath) => number,
    private readonly path: FieldPath,
  ) {}

  static of(file: string, document: DocumentText): SourceLocation {
    return new SourceLocation(file, lineFinder(document), []);
  }

  get line(): number {
    return this.lineOf(this.path);
  }

  at(...path: FieldPath): SourceLocation {
    return new SourceLocation(this.file, this.lineOf, [...this.path, ...path]);
  }

  describe(problem: string): string {
    return singleLine(`${this.file}:${this.line}: ${fieldName(this.path) || 'the document'}: ${problem}`);
  }

  error(problem: string): UsageError {
    return new UsageError(this.describe(problem));
  }
}
