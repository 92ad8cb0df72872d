import type { InstanceResult } from '../../src/render/stages/instance-result.js';
import type { ObjectEvent, StatusNews } from '../../src/render/protocol/messages.js';
import type { Contribution } from '../../src/render/effects/contribution.js';
import { declaredBackend } from '../../src/render/effects/declared-plan.js';
import { textOf } from '../../src/template/safe-text.js';
import type { NaiveDeclared } from './naive-plan.js';
import { fileOwner, lineOwner, type Outputs } from '../../src/render/output/output-tree.js';
import type { NaiveFile, WrittenFile } from './naive-files.js';
import { difference, printable } from './same-state.js';

/** The engine and the answer key did not agree. */
export class Difference extends Error {}

/** The engine threw an exception, so there was nothing to compare. */
export class Crash extends Error {}

/** Compares what the engine says with what the answer key says. Throws Difference. */
export class Comparison {
  readonly #textOfDigest = new Map<string, string>();

  same(what: string, got: unknown, expected: unknown): void {
    if (got === expected) return;
    throw new Difference(`${what}:\n  got      ${printable(String(got))}\n  expected ${printable(String(expected))}`);
  }

  runs(got: readonly string[], expected: readonly string[]): void {
    this.same('runs of instances', [...got].sort().join('\n'), [...expected].sort().join('\n'));
  }

  /** Names, order and texts; and no digest may ever stand for two contents. */
  files(got: readonly NaiveFile[], expected: readonly NaiveFile[], digest: string | undefined): void {
    const byName = (files: readonly NaiveFile[]): Map<string, string> =>
      new Map(files.map(({ name, text }) => [name, text]));
    const different = difference('outputs', byName(got), byName(expected));
    if (different !== undefined) throw new Difference(different);
    this.same('order of files', got.map(({ name }) => name).join(), expected.map(({ name }) => name).join());
    if (digest === undefined) return;
    const text = fileText(expected);
    this.same('files of one digest', this.#textOfDigest.get(digest) ?? text, text);
    this.#textOfDigest.set(digest, text);
  }

  /** The source map: the instance that wrote each line. */
  writers(outputs: Outputs, expected: readonly WrittenFile[]): void {
    for (const { name, writers } of expected) {
      const tree = outputs.get(name);
      const owners =
        tree === undefined
          ? [fileOwner(outputs, name) ?? '']
          : writers.map((_, line) => {
              const writer = lineOwner(tree, line + 1);
              return writer?.kind === 'instance' ? writer.owner : '';
            });
      this.same(`writers of ${name}`, owners.join('\n').replaceAll('\0', ' '), writers.join('\n'));
    }
  }
}

export function eventText({ alias, namespace, name, type, reason, message }: ObjectEvent): string {
  return `${alias} ${namespace} ${name} ${type} ${reason} ${message}`;
}

export function statusText({ alias, namespace, name, patch }: StatusNews): string {
  return `${alias} ${namespace} ${name} ${patch ?? 'none'}`;
}

export function resultText(result: InstanceResult | undefined): string {
  return JSON.stringify(
    result && [
      named(result.text),
      partsOf(result.uniques),
      partsOf(result.publications),
      result.events,
      result.status,
      derivedSpec(result.derived),
      declaredOf(result.declared),
    ],
  );
}

/** Fields in one order on both sides. */
function derivedSpec(derived: InstanceResult['derived']): unknown {
  return inOrder(derived?.['spec']);
}

function inOrder(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  const entries = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return entries.map(([key, below]) => [key, inOrder(below)]);
}

function partsOf(contributions: InstanceResult['uniques']): string[][] {
  return contributions.map(({ cell, key, rank, text, value }) => {
    const isNamed = text.startsWith('\n');
    return [
      cell,
      key,
      rank,
      isNamed ? JSON.stringify(value, (_, part: unknown) => named(textOf(part)) ?? part) : named(text),
    ];
  });
}

/** Names of backends as the answer key has them: name, call, owner. */
function named<T extends string | undefined>(text: T): T {
  return text?.replace(/\u0001([^\u0001]*)\u0001/g, (_, name: string) => `<${name.replaceAll('\u0002', ' ')}>`) as T;
}

function declaredOf(declared: InstanceResult['declared'] | NaiveDeclared): unknown {
  if (declared === undefined) return undefined;
  const backends = declared.backends.map((one) => {
    if ('text' in one && 'name' in one) return [one.name, one.text, one.when];
    const { text, when } = declaredBackend(one as Contribution);
    return [(one as Contribution).key, text, when];
  });
  return [backends, declared.profiles.map((one) => ('name' in one ? [one.name, one.text] : [one.cell, one.key]))];
}

export function fileText(files: readonly NaiveFile[] | undefined): string {
  return (files ?? []).map(({ name, text }) => `== ${name}\n${text}`).join('');
}
