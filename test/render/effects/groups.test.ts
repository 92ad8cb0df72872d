import { afterEach, describe, expect, it } from '@jest/globals';

import type { RenderConfig } from '../../../src/config/render-config.js';
import type { RenderFault } from '../../../src/render/protocol/render-fault.js';
import { RenderThread } from '../../../src/render/host/render-thread.js';
import { component, gone, output, renderConfig, renderedBy, site, template } from '../../support/render-config.js';

let thread: RenderThread;
afterEach(() => thread.terminate());

function started(components: RenderConfig['components'], ...outputs: RenderConfig['outputs']): void {
  thread = new RenderThread(renderConfig({ components, outputs }));
}

async function fileTexts(): Promise<readonly string[]> {
  return (await thread.request('acceptedFiles', null)).map(({ text }) => text);
}

async function failures(...changes: ReturnType<typeof site>[]): Promise<readonly RenderFault[]> {
  await thread.request('store', { changes });
  const reply = await thread.request('reconcile', { timeoutMs: 1_000 });
  return reply.kind === 'failed' ? reply.faults : [];
}

const TOLD = component('site', "<% event('Warning', 'Seen', 'seen'); %>\n<%= item.spec.line %>\n");
const CLAIM = component('claim', "<% shared.publish('hosts', item.spec.host, { of: item.spec.line }); %>\n");

describe('a group', () => {
  it('is mounted as often as outputs call it: its bodies run once, its events are told once, each line has its writer', async () => {
    const twice = "<%~ group('lines') %>\n# again\n<%~ group('lines') %>\n";
    started([TOLD], output('out.txt', twice), output('more.txt', "<%~ group('lines') %>\n"));
    await thread.request('store', { changes: [site('a', { line: 'one' }), site('b', { line: 'two' })] });
    const reply = await thread.request('reconcile', { timeoutMs: 1_000 });
    if (reply.kind !== 'rendered') throw new Error(JSON.stringify(reply));
    expect(reply.executed).toBe(2);
    expect((await thread.request('effects', { render: reply.render })).events).toHaveLength(2);
    const findings = [2, 5].map((line) => ({
      severity: 'alert' as const,
      file: 'out.txt',
      line,
      text: 'wrong',
      mentions: [],
    }));
    const traced = await thread.request('trace', { render: reply.render, findings });
    expect(traced.map(({ object }) => object?.name)).toEqual(['b', 'b']);
    await thread.request('accept', { render: reply.render });
    expect(await fileTexts()).toEqual(['one\ntwo\n# again\none\ntwo\n', 'one\ntwo\n']);
  });

  it('that writes text has to be called: a read of its values is no call', async () => {
    started([TOLD, CLAIM], output('out.txt', "<%= values('lines', 'hosts').map((v) => v.of).join() %>.\n"));
    const [fault] = await failures(site('a', { host: 'h', line: 'lost' }));
    expect(fault?.reason).toBe(
      "no output mounts the group lines, so its text would be lost; call <%~ group('lines') %> in one",
    );
  });

  it('gives outputs values that they cannot change', async () => {
    started([CLAIM], output('out.txt', "<% values('lines', 'hosts')[0].of = 'mine'; %>\n"));
    expect((await failures(site('a', { host: 'h', line: 'x' })))[0]?.reason).toContain('read only');
  });
});

describe('a demand-driven group', () => {
  it('that two outputs ask for is there for each of them, whatever the other does', async () => {
    const bindings = template('one (bindings)', '{ "sites": { "get": ["shop"], "cell": "c", "key": "k" } }');
    const one = component('one', '', { mode: 'resourceProjection', sources: [], bindings, group: 'picked' });
    const counting = (name: string): string =>
      `<%= resources.switches.find('shop', '${name}') ? count('picked', 'c') : 'off' %>\n`;
    started([one], output('a.txt', counting('a')), output('b.txt', counting('b')));
    const on = (name: string): ReturnType<typeof site> => ({ ...site(name, {}), alias: 'switches' });
    await renderedBy(thread, [site('x', {}), on('a'), on('b')]);
    expect(await fileTexts()).toEqual(['1\n', '1\n']);
    await renderedBy(thread, [gone('switches', 'shop', 'a'), gone('sites', 'shop', 'x')]);
    expect(await fileTexts()).toEqual(['off\n', '0\n']);
  });
});
