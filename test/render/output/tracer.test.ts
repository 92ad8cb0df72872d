import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';

import type { ComponentSpec, OutputSpec, SnippetSpec } from '../../../src/config/render-config.js';
import type { TracedFault } from '../../../src/render/protocol/messages.js';
import type { RenderHost } from '../../../src/render/host/render-host.js';
import { component, output, renderConfig, site } from '../../support/render-config.js';
import { renderReview, rootedHost } from '../../support/rooted-host.js';

function snippet(name: string, text: string): SnippetSpec {
  return { name, template: { name, text, file: `${name}.eta`, firstLine: 11 }, requires: [] };
}

/** Both write the same text. */
const SNIPPETS = [
  snippet('retries', '# tries\n  retries <%= item.spec.retries %>\n'),
  snippet('twin', '<% const { retries } = item.spec; %>\n# tries\n  retries <%= retries %>\n'),
  snippet('outer', "# outer\n<%~ snippet('retries') %>"),
  snippet('calls', "\n<% shared.unique('c', 'calls', text`a\nb`); %>"),
];
const RETRIES = 'retries.eta:12:15';

interface Case {
  readonly text: string;
  /** By line of what the component wrote, from 1: who wrote it. */
  readonly lines: Readonly<Record<number, string>>;
}

const WRITTEN: Readonly<Record<string, Case>> = {
  'where it is called': { text: "<%~ snippet('retries') %>", lines: { 1: 'retries.eta:11:1', 2: RETRIES } },
  'within a line': { text: "  <%~ snippet('retries') %>", lines: { 1: 'retries.eta:11:1' } },
  'several times, elsewhere': {
    text: "<% const made = snippet('retries'); %>\nhead\n<%~ made %>\n<%~ made %>",
    lines: { 1: 'test.yaml:2:1', 3: RETRIES, 6: RETRIES },
  },
  'beside another that wrote the same': {
    text: "<% const one = snippet('retries'), two = snippet('twin'); %>\n<%~ one %><%~ two %>",
    lines: { 2: RETRIES, 4: 'twin.eta:13:15' },
  },
  'by a snippet': { text: "<%~ snippet('outer') %>", lines: { 1: 'outer.eta:11:1', 3: RETRIES } },
  'as one of several lines': {
    text: "head\n<%~ lines([text`a`, snippet('retries')]) %>",
    lines: { 2: 'test.yaml:2:5', 4: RETRIES },
  },
  'within other text': { text: "<%~ text`x\n${snippet('retries')}` %>", lines: { 1: 'test.yaml:1:5', 3: RETRIES } },
  nowhere: { text: "<% snippet('retries'); %>\nown", lines: { 1: 'test.yaml:2:1' } },
  'by shared.unique': { text: "<% shared.unique('c', 'k', snippet('retries')); %>", lines: { 2: RETRIES } },
  'by shared.unique, captured': {
    text: "<% shared.unique('c', 'k', capture(() => { %>\nhead\n<%~ snippet('retries') %><% })); %>",
    lines: { 1: 'test.yaml:2:1', 3: RETRIES },
  },
  'by shared.unique, in a snippet': { text: "<% snippet('calls'); %>", lines: { 2: 'calls.eta:13:1' } },
};

const BACKENDS = `<% backend({ name: 'one' }, snippet('retries'));
backend({ name: 'two' }, snippet('twin')); %>`;
const FILES = `<%
shared.publish('file', 'whole', 'x' + item.spec.retries);
shared.publish('file', 'lines', String(snippet('retries'))); %>`;

const more = (group: string, rest: Partial<ComponentSpec> = {}): Partial<ComponentSpec> => ({ group, ...rest });
const written = Object.entries(WRITTEN).map(([, { text }], at) => component(`c${at}`, text, more(`c${at}`)));
const directory: OutputSpec = {
  name: 'files/',
  kind: 'text',
  sensitive: false,
  content: { from: 'cell', group: 'files', cell: 'file' },
};
const CONFIG = renderConfig({
  snippets: SNIPPETS,
  components: [
    ...written,
    component('plan', BACKENDS, more('plan', { kind: 'haproxy', effects: ['backendPlan'] })),
    component('files', FILES, more('files')),
  ],
  outputs: [
    ...written.map(({ group }) => output(`${group}.txt`, `<%~ group('${group}') %>\n`)),
    output('haproxy.cfg', '<%~ backends() %>\n', 'haproxy'),
    directory,
  ],
});

let host: RenderHost;
let render: number;
beforeAll(async () => {
  host = await rootedHost(CONFIG);
  const reviewed = await renderReview(host, site('a', { retries: 'many' }, { uid: 'u-1' }));
  if (reviewed.kind !== 'rendered') throw new Error(JSON.stringify(reviewed));
  ({ render } = reviewed);
});
afterAll(() => host.close());

async function traced(file: string, line?: number, mentions: readonly string[] = []): Promise<TracedFault | undefined> {
  const finding = { severity: 'alert' as const, file, text: 'bad', mentions, ...(line === undefined ? {} : { line }) };
  return (await host.request('trace', { render, findings: [finding] }))[0];
}

function placeOf(fault: TracedFault | undefined): string {
  const { file, line, column } = fault?.template ?? {};
  return `${file}:${line}:${column}`;
}

describe('the source map names the line of the snippet whose text is written', () => {
  it.each(Object.entries(WRITTEN).map(([where, { lines }], at) => ({ where, lines, file: `c${at}.txt` })))(
    '$where',
    async ({ lines, file }) => {
      const found = await Promise.all(
        Object.keys(lines).map(async (line) => [line, placeOf(await traced(file, Number(line)))]),
      );
      expect(Object.fromEntries(found)).toEqual(lines);
    },
  );

  it('in a backend, whose head is written by the call', async () => {
    const places = await Promise.all([1, 3, 4, 6].map(async (line) => placeOf(await traced('haproxy.cfg', line))));
    expect(places).toEqual(['test.yaml:1:4', RETRIES, 'test.yaml:2:1', 'twin.eta:13:15']);
  });

  it('in a file that is published', async () => {
    expect(placeOf(await traced('files/lines', 2))).toBe(RETRIES);
    expect(placeOf(await traced('haproxy.cfg', 1, ['files/whole']))).toBe('test.yaml:2:1');
  });
});

it('a traced line leads to the object by uid, its field, and an excerpt of the snippet', async () => {
  expect(await traced('c0.txt', 2)).toMatchObject({
    object: { alias: 'sites', namespace: 'shop', name: 'a', uid: 'u-1' },
    field: 'spec.retries',
    template: { name: 'retries' },
    excerpt: expect.stringContaining('>   12 |   retries <%='),
  });
});

it('a value that a snippet refuses is a fault at the line of the snippet', async () => {
  const refused = await renderReview(host, site('a', { retries: 'a\nb' }, { uid: 'u-2' }));
  const [fault] = refused.kind === 'fault' ? refused.faults : [];
  expect(placeOf(fault)).toBe(RETRIES);
  expect(fault).toMatchObject({ object: { name: 'a', uid: 'u-2' }, field: 'spec.retries' });
  expect(fault?.excerpt).toContain('>   12 |   retries <%=');
});

it('a document that a snippet wrote and nobody may apply is a fault at its line too', async () => {
  const documents = component('documents', "<%~ snippet('document') %>", { kind: 'resources' });
  const config = renderConfig({
    snippets: [snippet('document', '---\nkind: Nope\n')],
    components: [documents],
    outputs: [output('out.yaml', "<%~ group('lines') %>\n", 'resources')],
  });
  const other = await rootedHost(config);
  try {
    const refused = await renderReview(other, site('a', {}));
    const [fault] = refused.kind === 'fault' ? refused.faults : [];
    expect(placeOf(fault)).toBe('document.eta:12:1');
  } finally {
    await other.close();
  }
});
