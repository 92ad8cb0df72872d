import { afterEach, describe, expect, it } from '@jest/globals';

import type { ComponentSpec, RenderConfig } from '../../../src/config/render-config.js';
import type { RenderFault } from '../../../src/render/protocol/render-fault.js';
import { RenderThread } from '../../../src/render/host/render-thread.js';
import {
  component,
  gone,
  output,
  renderConfig,
  type Rendered,
  renderedBy,
  site,
  template,
} from '../../support/render-config.js';

let thread: RenderThread;
afterEach(() => thread.terminate());

function bound(text: string, bindings: string, more: Partial<ComponentSpec> = {}): ComponentSpec {
  return component('bound', text, { sources: [], bindings: template('bound (bindings)', bindings, 5), ...more });
}

function started(extraContext: RenderConfig['extraContext'], ...components: ComponentSpec[]): void {
  const outputs = [output('out.txt', "<%~ group('lines') %>\n")];
  thread = new RenderThread(renderConfig({ components, outputs, extraContext }));
}

const render = (...changes: ReturnType<typeof site>[]): Promise<Rendered> => renderedBy(thread, changes);

async function failures(): Promise<readonly RenderFault[]> {
  const reply = await thread.request('reconcile', { timeoutMs: 1_000 });
  return reply.kind === 'failed' ? reply.faults : [];
}

function zone(name: string): ReturnType<typeof site> {
  return { alias: 'zones', namespace: '', name, text: JSON.stringify({ metadata: { name } }) };
}

const TEXT = '<%= source %> <%= renderSubject.name %> <%= String(props.n) %>\n';

describe('a component with bindings', () => {
  it('runs for the sources that its template gives, with the props of each', async () => {
    started({ n: 3 }, bound(TEXT, '{ "sites": { "n": <%= extraContext.n %> }, "zones": {} }'));
    expect(await render(site('a', {}), zone('z'))).toMatchObject({
      executed: 2,
      instances: 2,
      text: 'sites a 3\nzones z undefined\n',
    });
    expect(await render(site('b', {}), gone('zones', '', 'z'))).toMatchObject({
      executed: 1,
      instances: 2,
      text: 'sites a 3\nsites b 3\n',
    });
  });

  it('sees what the configuration plans, and may be gated', async () => {
    const all =
      '{ <% plan.resources.forEach(({ alias }, at) => { %><% if (at > 0) { %>,<% } %><%= alias %>: { "n": <%= plan.outputs[0].name %> }<% }) %> }';
    started({}, bound(TEXT, all, { whenAnyPathExists: ['$.spec.on'] }));
    expect(await render(site('a', { on: 1 }), site('b', {}), zone('z'))).toMatchObject({
      executed: 1,
      instances: 1,
      text: 'sites a out.txt\n',
    });
  });

  it('sees where files will stand, and the settings that bound a render, and can change neither', async () => {
    const cells = { from: 'cell', group: 'lines', cell: 'pem' } as const;
    const outputs = [
      output('out.txt', "<%~ group('lines') %>\n"),
      output('more.yaml', '', 'resources'),
      { ...output('certs/', ''), content: cells },
    ];
    const told = '{ "sites": { "n": <%= { paths, settings } %> } }';
    const changed = '{ "sites": <% settings.check.timeoutMs = 1; %> {} }';
    thread = new RenderThread(renderConfig({ components: [bound('<%= toJson(props.n) %>\n', told)], outputs }));
    const { text } = await render(site('a', {}));
    expect(JSON.parse(text ?? '')).toEqual({
      paths: { files: ['out.txt'], directories: [{ path: 'certs/', group: 'lines', cell: 'pem' }] },
      settings: {
        check: { concurrency: 2, memoryMiB: 1024, timeoutMs: 10_000 },
        admission: renderConfig().admission,
        render: renderConfig().render,
      },
    });
    await thread.terminate();
    started({}, bound('', changed));
    expect((await failures())[0]?.reason).toContain("Cannot assign to read only property 'timeoutMs'");
  });

  it('explains only what it is bound to', async () => {
    started({}, bound(TEXT, '{ "sites": {} }'));
    await render(site('a', {}), zone('z'));
    const of = async (alias: string, namespace: string, name: string): Promise<unknown> =>
      (await thread.request('explain', { object: { alias, namespace, name } })).instances;
    expect(await of('sites', 'shop', 'a')).toMatchObject([
      { component: 'bound', active: true, reads: ['find sites shop/a', 'binding bound sites'] },
    ]);
    expect(await of('zones', '', 'z')).toEqual([]);
  });

  it('can own the derived view of what it is bound to', async () => {
    const owner = bound('<% derive({ spec: { n: props.n } }); %>', '{ "sites": { "n": 5 } }', {
      effects: ['deriveResource'],
    });
    started({}, owner, component('plain', '<%= renderSubject.name %> <%= item.spec.n %>\n'));
    expect(await render(site('a', {}))).toMatchObject({ executed: 2, text: 'a 5\n' });
  });

  it('fails the render, with every fault and its line, where templates write something else', async () => {
    const mistakes: readonly (readonly [bindings: string, reason: string, line: number])[] = [
      ['{ "sites": {}\n', 'its text needs a comma or "}" here', 5],
      ['{\n "sites": {},\n "sites": {} }', 'its text names "sites" twice in one object', 7],
      ['{\n "site": {} }', '"site" is not an alias in spec.watchedResources (sites, switches, zones)', 6],
      ['{ "sites": 1 }', 'the props for sites are not an object; write {} for none', 5],
      ['[]', 'its text is not a JSON object of props by alias', 5],
      ['\n\n<%= undefined %>', '<%= undefined %>: the value is undefined, which JSON cannot represent', 7],
      ['\n<% resources.sites.list(); %>', 'a bindings template sees extraContext, plan, paths and settings only', 6],
      ['<% throw 1; %>', 'the template threw number', 5],
    ];
    const components = mistakes.map(([bindings], at) => ({
      ...bound(TEXT, ''),
      name: `c${at}`,
      bindings: template(`c${at} (bindings)`, bindings, 5),
    }));
    started({}, ...components);
    const faults = await failures();
    mistakes.forEach(([, reason, line], at) => {
      const fault = faults[at];
      expect(fault?.reason).toContain(`the bindings of component c${at}: ${reason}`);
      if (!reason.includes('threw')) expect(fault?.place).toMatchObject({ template: `c${at} (bindings)`, line });
    });
    expect(faults).toHaveLength(mistakes.length);
  });

  it('fails the render when two would own the same source', async () => {
    const effects = ['deriveResource'] as const;
    started({}, bound('', '{ "sites": {} }', { effects }), component('fixed', '', { effects }));
    expect((await failures())[0]?.reason).toContain('fixed and bound both derive the objects of sites');
  });

  it('fails the instance that changes its props', async () => {
    started({}, bound('<% props.n.m = 1; %>', '{ "sites": { "n": { "m": 0 } } }'));
    expect((await render(site('a', {}))).quarantined).toMatchObject([
      { reason: expect.stringContaining('read only') as unknown },
    ]);
  });
});
