import { join } from 'node:path';
import { parse } from 'yaml';
import { packageRoot } from '../../util/package-root.js';
import { memoryReader, readOrThrow } from '../source/read-files.js';
import { entriesOf, ownValue, valueAt } from '../schema/schema-issues.js';
import type { ReadTemplate } from '../code/templates.js';

/** The values of `spec.extends` that choose a release's internal parts. */
export const FROZEN = 'shipped-0.1';
export const CURRENT = 'shipped-current';

export const FROZEN_DIRECTORY = 'deploy/frozen';
export const FROZEN_FILE = join(packageRoot(), FROZEN_DIRECTORY, `${FROZEN}.yaml`);

/** The sections of `spec` that are frozen. The others follow the current release, as the chart's RBAC rules do. */
export const PART_SECTIONS = ['modules', 'snippets', 'components', 'outputs'] as const;

let frozen: { readonly text: string; readonly read: ReadTemplate } | undefined;

/** The first document of the frozen file, and a reader of the files in its second, which is parsed on first use. */
export function readFrozen(): NonNullable<typeof frozen> {
  if (frozen !== undefined) return frozen;
  const [text = '', files = ''] = readOrThrow(FROZEN_FILE).split(/^---$/m);
  let reader: ReadTemplate | undefined;
  const read: ReadTemplate = (name) =>
    (reader ??= memoryReader(Object.entries(parse(files) as Record<string, string>), 'is not there'))(name);
  return (frozen = { text, read });
}

/** The current document with the frozen parts, and with only the watches that those parts know. */
export function withFrozenParts(current: unknown, parts: unknown): unknown {
  const watches = entriesOf(valueAt(parts, ['spec', 'watchedResources'])).map(([alias, fields]): [string, object] => {
    const kept = entriesOf(valueAt(current, ['spec', 'watchedResources', alias]));
    const watch = Object.fromEntries(kept.filter(([field]) => field !== 'quarantineFallbacks'));
    return [alias, { ...watch, ...(fields as object) }];
  });
  const spec = {
    ...(ownValue(current, 'spec') as object),
    ...(ownValue(parts, 'spec') as object),
    watchedResources: Object.fromEntries(watches),
  };
  return { ...(current as object), spec };
}
