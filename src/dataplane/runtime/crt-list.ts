import { type Command, ReloadRequired } from './command.js';
import { changedLines } from './difference.js';
import { fileUses, isTlsFile, type TlsFile } from './file-uses.js';

export interface CrtListEntry {
  readonly text: string;
  /** HAProxy identifies an entry by this number. */
  readonly line: number;
  readonly certificate: string;
  readonly options: string;
  /** The positive SNI filters. */
  readonly names: readonly string[];
}

export interface CrtList {
  readonly text: string;
  readonly entries: readonly CrtListEntry[];
  /** An entry that is added at runtime gets the next number. */
  readonly lastLine: number;
}

export interface CrtListPlan {
  /** They add entries, and delete those that would still take a name from an added one. */
  readonly commands: readonly Command[];
  /** They delete the other entries, and can wait until the routes of those hosts are gone. */
  readonly removals: readonly Command[];
  readonly added: readonly CrtListEntry[];
  readonly removed: readonly CrtListEntry[];
  /** In the order of the new file. Entries that stay are the same objects as before. */
  readonly list: CrtList;
}

export function parseCrtList(file: string): CrtList {
  const lines = file.split('\n');
  if (lines.at(-1) === '') lines.pop();
  const entries: CrtListEntry[] = [];
  lines.forEach((line, at) => {
    const text = line.trim();
    if (text === '' || text.startsWith('#')) return;
    const [, certificate = '', options = '', filters = ''] = /^([^\s[]+)\s*(?:\[([^\]]*)\])?(.*)/.exec(text) ?? [];
    const names = filters.toLowerCase().match(/(?<!\S)[^\s!]\S*/g) ?? [];
    entries.push({ text, line: at + 1, certificate, options, names });
  });
  return { text: file, entries, lastLine: lines.length };
}

export function filesOf({ certificate, options }: CrtListEntry): TlsFile[] {
  return [{ kind: 'cert', name: certificate }, ...fileUses(options.split(/\s+/)).filter(isTlsFile)];
}

/** Adds before it deletes, so a host that moves to another certificate always has one. */
export function planCrtList(subject: string, live: CrtList, file: string): CrtListPlan {
  const unmatched = new Map<string, CrtListEntry[]>();
  const { start, before, after } = changedLines(live.text, file);
  const first = countEntries(file.slice(0, start));
  const end = first + countEntries(before);
  for (const entry of live.entries.slice(first, end)) unmatched.getOrInsert(entry.text, []).push(entry);
  const added: CrtListEntry[] = [];
  const changed = parseCrtList(after).entries.map((parsed) => {
    const kept = unmatched.get(parsed.text)?.shift();
    if (kept !== undefined) return kept;
    // The copy releases the text of the file.
    const entry = structuredClone({ ...parsed, line: live.lastLine + added.length + 1 });
    added.push(entry);
    return entry;
  });
  const removed = [...unmatched.values()].flat();
  if ([...added, ...removed].some(({ text, certificate }) => text.includes('#') || certificate.includes(':')))
    throw new ReloadRequired('certificate', `a changed entry of ${subject} has a comment, or a colon in its file name`);
  const names = new Set(added.flatMap((entry) => entry.names));
  const hasUnknownNames = added.some((entry) => entry.names.length === 0);
  const isReplaced = (entry: CrtListEntry): boolean =>
    hasUnknownNames || (entry.names.length === 0 ? added.length > 0 : entry.names.some((name) => names.has(name)));
  const deletion = ({ certificate, line }: CrtListEntry): Command => ({
    verb: 'del ssl crt-list',
    subject,
    words: [`${certificate}:${line}`],
    success: /^Entry .* deleted/,
  });
  const commands = [
    ...added.map(({ text }) => ({ verb: 'add ssl crt-list', subject, payload: [text], success: /^Success!$/m })),
    ...removed.filter(isReplaced).map(deletion),
  ];
  const removals = removed.filter((entry) => !isReplaced(entry)).map(deletion);
  const entries = live.entries.slice(0, first).concat(changed, live.entries.slice(end));
  return { commands, removals, added, removed, list: { text: file, entries, lastLine: live.lastLine + added.length } };
}

function countEntries(text: string): number {
  const entry = /(?:^|\n)[^\S\n]*[^\s#]/g;
  let count = 0;
  while (entry.test(text)) count++;
  return count;
}
