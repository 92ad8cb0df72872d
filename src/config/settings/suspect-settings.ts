import { isDeepStrictEqual } from 'node:util';
import { fieldName, type FieldPath } from '../mistakes/diagnostics.js';
import type { RenderConfig } from '../render-config.js';
import { entriesOf, valueAt } from '../schema/schema-issues.js';
import { isRecord } from '../../util/is-record.js';

const MAX_NAMES = 5;

interface Setting {
  readonly path: FieldPath;
  readonly value: unknown;
}

/**
 * Adds the settings that may have caused a refusal to its first line: those that differ from a working configuration and
 * that the message quotes, or else all that differ or were removed.
 */
export function withSuspectSettings(message: string, refused: RenderConfig, working: RenderConfig | undefined): string {
  const changed = settingsOf(refused.extraContext, []).filter(
    ({ path, value }) => !isDeepStrictEqual(value, valueAt(working?.extraContext, path)),
  );
  const removed = settingsOf(working?.extraContext ?? {}, []).filter(
    ({ path }) => valueAt(refused.extraContext, path) === undefined,
  );
  const quoted = changed.filter((setting) => isQuoted(setting, message));
  const suspects =
    quoted.length > 0 || working === undefined
      ? listOf('see', quoted)
      : [...listOf('changed:', changed), ...listOf('removed:', removed)];
  if (suspects.length === 0) return message;
  const [first = '', ...rest] = message.split('\n');
  return [`${first} (${suspects.join('; ')})`, ...rest].join('\n');
}

function listOf(title: string, settings: readonly Setting[]): string[] {
  const names = settings.slice(0, MAX_NAMES).map(({ path }) => fieldName(['extraContext', ...path]));
  const more = settings.length > MAX_NAMES ? ` and ${settings.length - MAX_NAMES} more` : '';
  return names.length === 0 ? [] : [`${title} ${names.join(', ')}${more}`];
}

function settingsOf(value: unknown, path: FieldPath): Setting[] {
  if (!isRecord(value)) return [{ path, value }];
  return entriesOf(value).flatMap(([key, member]) => settingsOf(member, [...path, key]));
}

/** HAProxy puts directives and arguments in single quotes. */
function isQuoted({ path, value }: Setting, message: string): boolean {
  const words = [value].flat().flatMap((one) => (typeof one === 'string' ? one.split(/\s+/) : []));
  return [String(path.at(-1)), ...words].some((word) => word !== '' && message.includes(`'${word}'`));
}
