import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import type { Endpoint } from '../../../src/cluster/client/endpoint-slices.js';
import type { FollowerReport, FollowerState } from '../../../src/dataplane/follow/followers.js';
import { FollowerSite } from './follower-site.js';
import { refusal } from '../../cluster/fake-api-server.js';
import { type Answer, says } from '../../cluster/leader/sibling-server.js';

const WANTED = 'a'.repeat(64);
const BEFORE = 'b'.repeat(64);
const REFUSED = { digest: WANTED, problem: 'HAProxy was not reloaded: it rejected it' };

let site: FollowerSite;
beforeEach(async () => void (site = await FollowerSite.start()));
afterEach(() => site.stop());

const ask = (limitMs?: number): Promise<readonly FollowerState[]> =>
  site.followers(limitMs).ask(() => [WANTED], new AbortController().signal);
const kinds = async (): Promise<string[]> => (await ask()).map(({ kind }) => kind);

describe('a follower', () => {
  it.each<[string, FollowerReport, FollowerState['kind'], RegExp]>([
    ['runs what it took last', { occurrence: 'x', digest: WANTED }, 'runs', /^$/],
    ['refuses it, with the Pod and the reason', REFUSED, 'refuses', /^pod-a: HAProxy was not reloaded: it rejected/],
    ['has yet to take it', { digest: BEFORE }, 'takes', /^pod-a: it has not loaded the published configuration yet; /],
    ['has yet to take it, whatever was wrong before', { ...REFUSED, digest: BEFORE }, 'takes', /not loaded/],
    ['reloads for it', { previous: BEFORE, reloading: true }, 'reloads', /not loaded/],
    ['has left an earlier occurrence with the same digest', { previous: WANTED }, 'takes', /not loaded/],
    ['has yet to take its first', {}, 'takes', /not loaded/],
  ])('%s', async (_, report, kind, problem) => {
    await site.add('pod-a', report);
    expect(await ask()).toEqual([
      { kind, position: kind === 'runs' ? 0 : undefined, problem: expect.stringMatching(problem) },
    ]);
  });

  const endless: Answer = (response) => {
    const more = (): boolean => response.write(' '.repeat(1_000), (error) => void (error ?? more()));
    more();
  };
  const wanted = JSON.stringify({ digest: WANTED });

  it.each<[string, Answer, RegExp]>([
    [
      'of another version',
      says(404, wanted),
      /^pod-a does not report which configuration its HAProxy runs: .* status 404; HAProxy may/,
    ],
    ['that answers with a text', says(200, 'ok'), /its response is not a valid report/],
    ['that answers with another document', says(200, '{"digest":[]}'), /its response is not a valid report/],
    ['that sends elsewhere', says(302, wanted, { location: 'http://127.0.0.1/' }), /status 302/],
    ['whose answer has no end', endless, /exceeded/],
    ['that hangs up', (response) => response.destroy(), /; let this server reach http:\/\/127\.0\.0\.1:\d+, and run/],
  ])('%s is silent', async (_, answer, problem) => {
    await site.addOther('pod-a', answer);
    expect(await ask()).toEqual([{ kind: 'silent', problem: expect.stringMatching(problem) }]);
  });

  it('of a version that has no port for it is not asked', async () => {
    site.see('pod-a', 0);
    expect(await ask()).toEqual([]);
  });

  it('that never answers is silent when the time is up', async () => {
    await site.addOther('pod-a', () => undefined);
    expect(await ask(300)).toEqual([{ kind: 'silent', problem: expect.stringContaining('no answer in time') }]);
  });

  it('brings no control characters, no second line and no long text into the log', async () => {
    await site.add('pod-a', { digest: WANTED, problem: `\u001b[31mred\r\n{"level":60}\u2028${'x'.repeat(5_000)}` });
    const [state] = await ask();
    expect(state?.problem).toMatch(/^pod-a: red \{"level":60\} x+$/);
    expect(state?.problem).toHaveLength(700);
  });
});

describe('who counts', () => {
  it.each<[string, Endpoint['conditions']]>([
    ['that is not Ready', { ready: false }],
    ['that is not Ready, behind a Service that publishes it all the same', { ready: true, serving: false }],
    ['that ends', { ready: false, serving: true, terminating: true }],
  ])('is no Pod %s, as long as another one serves', async (_, conditions) => {
    await site.add('pod-a', { digest: WANTED });
    await site.add('pod-b', REFUSED, conditions);
    expect(await kinds()).toEqual(['runs']);
    site.see('pod-b', undefined, { ready: true });
    expect(await kinds()).toEqual(['runs', 'refuses']);
  });

  it('is who answers where none serves: HAProxies that cannot start with it', async () => {
    await site.add('pod-a', REFUSED, { ready: false });
    site.see('pod-b', 1, { ready: false });
    expect(await kinds()).toEqual(['refuses']);
  });

  it('is nobody before the first configuration: Pods wait for it', async () => {
    expect(await kinds()).toEqual([]);
    site.see('pod-a', 1, { ready: false });
    expect(await kinds()).toEqual([]);
  });

  it('is not known while the EndpointSlices cannot be read', async () => {
    site.api.lists.splice(0, 1, refusal(403));
    const problem = expect.stringMatching(
      /^the EndpointSlices of Service followers cannot be read: .*403.*; let the service account list endpointslices in infra$/,
    );
    expect(await ask()).toEqual([{ kind: 'silent', problem }]);
  });
});
