import { isDeepStrictEqual } from 'node:util';
import { type Command, commandBytes, fitsBuffers, isPlainWord, ReloadRequired } from './command.js';

export type Entry = readonly [key: string, value: string];

export interface MapChange {
  readonly name: string;
  readonly before: string;
  readonly after: string;
  /** The first matching line wins, as with `map_reg`. */
  readonly ordered: boolean;
  readonly maxCommandBytes: number;
}

export interface MapPlan {
  readonly additions: readonly Command[];
  readonly removals: readonly Command[];
}

/**
 * Changes a single entry in place. Any other change replaces the map in one transaction, so that no request sees half
 * of it: with only `/` added, a request for the new `/admin` would reach the wrong backend.
 */
export function planMap(change: MapChange): MapPlan {
  const [before, after] = [parseMap(change.before), parseMap(change.after)];
  const [old, now] = [valuesByKey(before), valuesByKey(after)];
  const written = [...now.keys()].filter((key) => old.get(key) !== now.get(key));
  const keys = [...written, ...[...old.keys()].filter((key) => !now.has(key))];
  if (change.ordered ? isDeepStrictEqual(before, after) : keys.length === 0) return { additions: [], removals: [] };
  const [key = ''] = keys;
  const single = !change.ordered && keys.length === 1 ? edit(change.name, key, old.get(key), now.get(key)) : undefined;
  let commands = single ? [single] : replace(change, after);
  if (!commands.every((command) => fitsBuffers(command, change.maxCommandBytes))) {
    // An entry that is too long to send again must not make changes to the values of other entries reload.
    const edits = keys.map((key) => edit(change.name, key, old.get(key), now.get(key)));
    const hasSameKeys = isDeepStrictEqual(
      before.map(([key]) => key),
      after.map(([key]) => key),
    );
    if (hasSameKeys && edits.every((command) => command !== undefined)) commands = edits;
  }
  return written.length > 0 ? { additions: commands, removals: [] } : { additions: [], removals: commands };
}

/** Map files have no quoting, and only a `#` in the first column starts a comment. */
export function parseMap(text: string): Entry[] {
  const entries: Entry[] = [];
  for (const line of text.split('\n')) {
    const [, key, value = ''] = /^(?!#)[ \t]*([^ \t\r]+)[ \t]*([^\r]*[^ \t\r])?/.exec(line) ?? [];
    if (key !== undefined) entries.push([key, value]);
  }
  return entries;
}

/** The values of a repeated key are joined by newlines, so they are never a plain word. */
function valuesByKey(entries: readonly Entry[]): Map<string, string> {
  const values = new Map<string, string>();
  for (const [key, value] of entries) values.set(key, values.has(key) ? `${values.get(key)}\n${value}` : value);
  return values;
}

function edit(subject: string, key: string, old: string | undefined, now: string | undefined): Command | undefined {
  if (![key, old, now].every((word) => word === undefined || isPlainWord(word))) return undefined;
  if (now === undefined) return { verb: 'del map', subject, words: [key] };
  return { verb: old === undefined ? 'add map' : 'set map', subject, words: [key, now] };
}

function replace({ name: subject, maxCommandBytes }: MapChange, entries: readonly Entry[]): Command[] {
  const add = { verb: 'add map', subject, versioned: true };
  const commands: Command[] = [{ verb: 'prepare map', subject, success: /^New version created: (?<version>\d+)/ }];
  let payload: string[] = [];
  let room = 0;
  for (const [key, value] of entries) {
    // In a payload, HAProxy would take the next line as part of this entry.
    if (value === '') throw new ReloadRequired('map', `${subject} has an entry without a value`);
    const line = `${key} ${value}`;
    const bytes = Buffer.byteLength(line) + 1;
    if (bytes > room) {
      payload = [];
      room = maxCommandBytes - commandBytes({ ...add, payload });
      commands.push({ ...add, payload });
    }
    payload.push(line);
    room -= bytes;
  }
  return [...commands, { verb: 'commit map', subject, versioned: true }];
}
