import type { ManifestObject } from '../manifests/manifest.js';
import { API_VERSION } from '../config/schema/schema.js';
import { hasSchema, type TypeMeta } from './schemas.js';

/** Why skipped input may matter: it cannot be parsed, it defines a watched kind, or it is a link to a directory. */
export type Gap = 'unreadable' | 'omitted' | 'link';

/** A file or object that was not used. */
export interface Skip {
  readonly subject: string;
  readonly reason: string;
  readonly gap?: Gap;
}

const MAX_EXAMPLES = 5;

/** Counts what a command used and skipped, and prints that to stderr. */
export class Summary {
  /** The skipped input that may matter. */
  readonly gaps: Skip[] = [];
  readonly #counts = new Map<string, number>();
  readonly #skipped = new Map<string, string[]>();
  readonly #withoutSchema = new Set<string>();

  constructor(
    private readonly title: string,
    private readonly verb: string,
  ) {}

  count(object: TypeMeta, category: string): void {
    this.#counts.set(category, (this.#counts.get(category) ?? 0) + 1);
    if (object.apiVersion !== API_VERSION && !hasSchema(object)) this.#withoutSchema.add(object.kind);
  }

  skip({ subject, reason, gap }: Skip): void {
    this.#skipped.getOrInsert(reason, []).push(subject);
    if (gap !== undefined) this.gaps.push({ subject, reason, gap });
  }

  has(...gaps: readonly Gap[]): boolean {
    return this.gaps.some(({ gap }) => gap !== undefined && gaps.includes(gap));
  }

  lines(): readonly string[] {
    const total = [...this.#counts.values()].reduce((sum, count) => sum + count, 0);
    const detail = [...this.#counts].map(([category, count]) => `${count} ${category}`).join(', ');
    const used = total === 0 ? `nothing was ${this.verb}` : `${total} ${this.verb} (${detail})`;
    return [
      `${this.title}: ${used}, ${[...this.#skipped.values()].flat().length} skipped`,
      ...[...this.#skipped].map(
        ([reason, subjects]) => `  ${subjects.length} skipped, ${reason}: ${examples(subjects)}`,
      ),
      ...[...this.#withoutSchema].map((kind) => `  no schema for ${kind}: fields outside metadata were not validated`),
    ].map(singleLine);
  }

  print(): void {
    process.stderr.write(`${this.lines().join('\n')}\n`);
  }
}

export function examples(subjects: readonly string[], max: number = MAX_EXAMPLES): string {
  const more = subjects.length - max;
  return subjects.slice(0, max).join(', ') + (more > 0 ? ` and ${more} more` : '');
}

export function titleOf({ kind, namespace, name }: Pick<ManifestObject, 'kind' | 'namespace' | 'name'>): string {
  return singleLine(`${kind} ${namespace === '' ? '' : `${namespace}/`}${name}`.trimEnd().slice(0, 400));
}

/** Text from a repository must not control the terminal or start a line in a CI log. */
export function singleLine(text: string): string {
  return text.replace(/[\p{C}\u2028\u2029]/gu, '?');
}

export function warn(message: string): void {
  process.stderr.write(`warning: ${singleLine(message)}\n`);
}
