// The text of an .out file.
import { structuredPatch } from 'diff';
import { Document, isScalar, visit } from 'yaml';
import type { EffectNews, ObjectEvent, TracedFault } from '../../src/render/protocol/messages.js';
import { type ObjectRef, quarantineEffect, type QuarantineEntry } from '../../src/render/protocol/objects.js';
import { withPlaceholders } from './certificates.js';

/** A file, a section of haproxy.cfg, or the status, Events or quarantine of one object. */
export interface Part {
  readonly title: string;
  readonly text: string;
}

const MAIN_FILE = 'haproxy.cfg';

export function partsOf(
  files: readonly { name: string; text: string }[],
  { statuses, events }: EffectNews,
  quarantined: readonly { entry: QuarantineEntry; fault: TracedFault | undefined }[],
): Part[] {
  const others = files.filter(({ name, text }) => name !== MAIN_FILE && !name.endsWith('.lua') && text !== '');
  const eventsOf = (label: string) => events.filter((event) => labelOf(event) === label).map(eventText);
  return [
    ...sectionsOf(files.find(({ name }) => name === MAIN_FILE)?.text ?? ''),
    ...byTitle(others.map(({ name, text }) => ({ title: name, text: withPlaceholders(text) }))),
    ...byTitle(statuses.map((news) => ({ title: `status of ${labelOf(news)}`, text: statusText(news.patch) }))),
    ...[...new Set(events.map(labelOf))].sort().map((label) => ({
      title: `Events of ${label}`,
      text: eventsOf(label).sort().join(''),
    })),
    ...byTitle(
      quarantined.map(({ entry, fault }) => ({
        title: `quarantine of ${labelOf(entry)}`,
        text: `${quarantineEffect(entry)}\n${details({ ...fault, reason: fault?.text })}`,
      })),
    ),
  ];
}

/** Leaves out the parts that the base case has too. Parts with the same text share it. */
export function formatOutput(parts: readonly Part[], baseParts: readonly Part[]): string {
  const base = new Map(baseParts.map(({ title, text }) => [title, text]));
  const titlesByText = new Map<string, string[]>();
  const blocks: { titles: string[]; text: string }[] = [];
  for (const { title, text } of parts) {
    const before = base.get(title);
    base.delete(title);
    if (before === text) continue;
    const shared = titlesByText.get(text);
    if (shared !== undefined) shared.push(title);
    else if (before !== undefined && title.startsWith(MAIN_FILE)) {
      blocks.push({ titles: [`${title} (difference from the base case)`], text: difference(before, text) });
    } else {
      const titles = [title];
      titlesByText.set(text, titles);
      blocks.push({ titles, text });
    }
  }
  if (base.size > 0) blocks.push({ titles: ['only in the base case'], text: [...base.keys()].join('\n') });
  return blocks
    .map(({ titles, text }) => `${titles.map((one) => `==== ${one}\n`).join('')}${text.trimEnd()}\n`)
    .join('\n');
}

/** Comments directly above a section belong to it. Blank lines are left out. */
function sectionsOf(config: string): Part[] {
  const starts = [...config.matchAll(/^(?:#.*\n)*([a-z].*)/gm)];
  return starts.map((start, i) => ({
    title: `${MAIN_FILE}: ${start[1]}`,
    text: `${config
      .slice(i === 0 ? 0 : start.index, starts[i + 1]?.index)
      .replace(/\n\s*\n/g, '\n')
      .trimEnd()}\n`,
  }));
}

/** Without line numbers, which would change with every line that the base case gains. */
function difference(before: string, after: string): string {
  const { hunks } = structuredPatch('', '', before, after, '', '', { context: 1 });
  return hunks.map(({ lines }) => lines.map((line) => line.trimEnd()).join('\n')).join('\n...\n');
}

function statusText(patch: string | undefined): string {
  const document = new Document(JSON.parse(patch ?? 'null'));
  visit(document, { Map: (_, map) => void (map.flow = map.items.every(({ value }) => isScalar(value))) });
  return document.toString({ lineWidth: 0 });
}

function eventText({ type, reason, message, denial }: ObjectEvent): string {
  return `${type} ${reason}: ${message}\n${denial ? `  denies the change:\n${details(denial, '    ')}` : ''}`;
}

const DETAILS = ['field', 'reason', 'value', 'expected', 'fix', 'ownChangesOnly', 'updatesOnly', 'keepPrevious'];

function details(fault: object, indent = '  '): string {
  return DETAILS.map((key) => (fault[key] ? `${indent}${key}: ${fault[key]}\n` : '')).join('');
}

function labelOf({ alias, namespace, name }: ObjectRef): string {
  return `${alias} ${namespace === '' ? '' : `${namespace}/`}${name}`;
}

function byTitle(parts: Part[]): Part[] {
  return parts.sort((a, b) => (a.title < b.title ? -1 : 1));
}
