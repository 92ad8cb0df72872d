// Who pays if a render fails with the new content of a URL.
import { closeAtEnd } from '../support/cleanup.js';
import { component, output, renderConfig, site } from '../support/render-config.js';
import { openRooted } from '../support/runtime-world.js';
import { oneAtATime, ScriptedChecker } from '../support/scripted-checker.js';
import { until } from '../support/until.js';
import { TextServer } from './text-server.js';

const FAULTS = {
  'its template': "<% throw new Error('too long'); %>",
  'the checker': 'refused ',
};
const SMALL = { limit: 3 };

async function open(fault, objects, ownText = '') {
  const server = await TextServer.start();
  server.answers.set('/list', 'one');
  const read = `<% const list = http.fetch('${server.origin}/list') ?? 'none'; %>`;
  const template = `${read}<% if (list.length > item.spec.limit) { %>${fault}<% } %><%= renderSubject.name %> <%= list %>\n`;
  const config = renderConfig({
    components: [component('site', template)],
    outputs: [output('out.txt', `${ownText && read + ownText}<%~ group('lines') %>\n`)],
    http: { origins: { [server.origin]: { intervalMs: 30 } }, timeoutMs: 2_000, maxBytes: 1_000 },
  });
  const world = await openRooted({ config, objects, checker: new ScriptedChecker(oneAtATime) });
  closeAtEnd(async () => {
    await world.close();
    await server.close();
  });
  const { host, coordinator } = world.runtime;
  const served = async () => (await host.request('acceptedFiles', null)).map(({ text }) => text).join('');
  const rejections = () =>
    world.log.filter(({ msg }) => msg.startsWith('the new content of a URL was rejected')).length;
  async function stateAfter(text, isDone) {
    server.answers.set('/list', text);
    await until(isDone);
    await coordinator.settled();
    return { served: await served(), quarantined: coordinator.quarantined.map(({ name }) => name) };
  }
  return {
    rejections,
    accept: (text) => stateAfter(text, async () => (await served()).includes(text)),
    reject: (text) => stateAfter(text, () => rejections() === 3),
  };
}

describe.each(Object.entries(FAULTS))('if %s refuses an object with a new content', (_, fault) => {
  it('that object alone pays, until the content suits it again', async () => {
    const { accept, rejections } = await open(fault, [site('a', SMALL), site('b', {}), site('c', SMALL)]);
    expect(await accept('longer')).toEqual({ served: 'b longer\n', quarantined: ['a', 'c'] });
    await until(async () => (await accept('two')).served === 'a two\nb two\nc two\n');
    expect(rejections()).toBe(0);
  });

  it('an output that reads the content still gets it', async () => {
    const { accept } = await open(fault, [site('a', SMALL)], 'own <%= list %>\n');
    expect(await accept('longer')).toEqual({ served: 'own longer\n', quarantined: ['a'] });
  });

  it('the content is rejected if all of its readers fail', async () => {
    const { reject } = await open(fault, [site('a', SMALL), site('b', SMALL)]);
    expect(await reject('longer')).toEqual({ served: 'a one\nb one\n', quarantined: [] });
  });
});

it('releases the objects that have failed with a content that an output rejects', async () => {
  const validation = "<% if (list === 'invalid') throw new Error('an invalid list'); %>";
  const { reject } = await open(FAULTS['its template'], [site('a', SMALL), site('b', {})], validation);
  expect(await reject('invalid')).toEqual({ served: 'a one\nb one\n', quarantined: [] });
});
