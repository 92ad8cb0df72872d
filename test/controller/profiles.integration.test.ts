import { describe, expect, it } from '@jest/globals';
import { ANNOTATION_ROWS } from '../../scripts/generate/annotations-page.js';
import { createHaproxyChecker } from '../../src/check/haproxy-checker.js';
import { type GatewayCluster, openCluster, shippedWith } from './gateway-support.js';
import { ingress, ingressClass, rule, service } from '../support/objects.js';
import { CHALLENGE, classes, nginx, paths } from './routing-cluster.js';

const BAD = { 'timeout-server': '5 parsecs' };
const base = [ingressClass, ...service('a', 'web', 9000), ...service('b', 'web', 9001)];
const site = (namespace: string, name: string, annotations = {}) =>
  ingress(namespace, name, { rules: [rule(`${name}.${namespace}.test`, ['Prefix', '/', 'web'])] }, annotations);
/** The rules of these name a file, a server or a table of their namespace, or need a filter, which a profile cannot have. */
const examples = ANNOTATION_ROWS.filter(
  ({ name }) => !/^(canary|auth-|proxy-ssl|config-backend|server-alias|rate-limit-key-|body-size-max)/.test(name),
);

async function open(objects: object[], extraContext = {}, spec = {}) {
  const checker = createHaproxyChecker({ settings: shippedWith().check });
  const cluster = await openCluster(objects, extraContext, checker, undefined, spec);
  return cluster;
}

const configOf = async (cluster: GatewayCluster) => (await cluster.files()).get('haproxy.cfg') ?? '';

/** The sections of haproxy.cfg by name. */
async function sectionsOf(cluster: GatewayCluster) {
  const sections = (await configOf(cluster)).split(/^(?=[a-z])/m).map((text) => {
    const [header = '', ...lines] = text.split('\n').filter((line) => !/^\s*(#|$)/.test(line));
    const [, name = '', , from] = header.split(' ');
    return [name, { from, lines }] as const;
  });
  return new Map(sections);
}

describe('a profile', () => {
  it('with a limit by key is shared only within a namespace, whose table it names', async () => {
    const limit = { 'rate-limit-key': 'header:X-Api-Key', 'rate-limit-key-rps': '10' };
    const sites = [site('a', 'one', limit), site('a', 'two', limit), site('b', 'one', limit)];
    const sections = await sectionsOf(await open([...base, ...sites]));
    const [first, second, other] = ['a_one', 'a_two', 'b_one'].map((name) => sections.get(`${name}_web_80`)?.from);
    expect([first, second]).toEqual([expect.stringMatching(/^profile-/), first]);
    expect(sections.get(other ?? '')?.lines.join('\n')).toContain('table limits-of-b');
  });

  it('is shared by Ingresses with the same annotations, whose backends have only servers', async () => {
    const pairs = examples.flatMap(({ name, example }) => ['a', 'b'].map((ns) => site(ns, name, { [name]: example })));
    const sections = await sectionsOf(await open([...base, ...pairs], { sharedBackends: false }));
    const backends = examples.map(({ name }) => [`a_${name}_web_80`, `b_${name}_web_80`]);
    backends.push(['a', 'b'].map((ns) => `redirect:www.from-to-www-redirect.${ns}.test`));
    for (const names of backends) {
      const [first, second] = names.map((name) => sections.get(name));
      expect([names, first?.from]).toEqual([names, expect.stringMatching(/^profile-/)]);
      expect([names, second?.from]).toEqual([names, first?.from]);
      expect(first?.lines.filter((line) => !line.startsWith('  server '))).toEqual([]);
    }
  });

  it('has the rules that the backend has without profiles, also if it is preloaded', async () => {
    // These name the backend's own stick table or cookie key without profiles.
    const same = examples.filter(({ name }) => !/^(rate-limit-rp|limit-connections|affinity$)/.test(name));
    const objects = [
      ...classes,
      ...service('a', 'web', 9000),
      ...same.map(({ name, example }) => site('a', name, { [name]: example })),
      nginx('class', paths('class.test')),
      nginx('class-redirect', paths('class-redirect.test'), { 'force-ssl-redirect': 'true' }),
      nginx('blocked', paths('blocked.test'), { 'enable-modsecurity': 'true' }),
      ingress('a', 'solver', { rules: [paths('solver.test', { [CHALLENGE]: 'solver', '/': 'web' })] }),
    ];
    const split = await sectionsOf(await open(objects));
    const whole = await sectionsOf(await open(objects, { backendProfiles: false }));
    const backends = [...split].filter(([name]) => name.startsWith('a_'));
    for (const [name, { from = '', lines }] of backends) {
      const inherited = [split.get(from)?.from ?? '', from].flatMap((one) => split.get(one)?.lines ?? []);
      expect([name, ...inherited, ...lines]).toEqual([name, ...(whole.get(name)?.lines ?? [])]);
    }
    expect(backends.map(([, { from }]) => from)).toEqual(
      expect.arrayContaining(['plain', 'redirect', 'hsts', 'redirect-hsts', 'acme', '403'].map((n) => `profile-${n}`)),
    );
  });

  it('is not written for a haproxy.cfg that mounts only the group backends', async () => {
    const template = "defaults\n  mode http\nfrontend main\n  bind 127.0.0.1:8080\n<%~ group('backends') %>";
    const outputs = { 'haproxy.cfg': { template } };
    const sections = await sectionsOf(
      await open([...base, site('a', 'web', { 'rate-limit-rps': '5' })], {}, { extends: 'shipped-current', outputs }),
    );
    expect([...sections.keys()]).toEqual(['', 'main', 'a_web_web_80']);
    expect(sections.get('a_web_web_80')?.lines[2]).toMatch(/^ {2}stick-table /);
  });
});

describe('a fault in a profile', () => {
  it('quarantines all objects that share it in one cycle, and no others', async () => {
    const names = Array.from({ length: 40 }, (_, index) => `bad${index}`);
    const good = site('a', 'good', { 'timeout-server': '5s' });
    const cluster = await open([...base, good, ...names.map((name, i) => site(i % 2 ? 'a' : 'b', name, BAD))]);
    const { quarantined } = cluster.world.runtime.coordinator;
    expect(quarantined.map(({ name }) => name).sort()).toEqual(names.sort());
    for (const { reason } of quarantined)
      expect(reason).toContain('metadata.annotations["rendergate.dev/timeout-server"]');
    expect(await configOf(cluster)).toContain('backend a_good_web_80 from profile-');
    expect(cluster.world.log.filter(({ msg }) => /still refuses/.test(String(msg)))).toEqual([]);

    expect((await cluster.review(site('b', 'new', BAD))).message).toContain('ingresses b/new: metadata.annotations');
    expect(await cluster.review(site('b', 'new', { 'timeout-server': '5s' }))).toMatchObject({ allowed: true });
  });

  it('is denied with the field and line that it has without profiles', async () => {
    const split = await open(base);
    const whole = await open(base, { backendProfiles: false });
    const faults = [
      BAD,
      { 'timeout-connect': '9999999999s' },
      { 'load-balance': 'uri depth none' },
      { 'load-balance': 'url_param' },
      { 'path-rewrite': '^/a{2,1} /b' },
    ];
    for (const annotations of faults) {
      const answers = [
        await split.review(site('a', 'web', annotations)),
        await whole.review(site('a', 'web', annotations)),
      ];
      const [actual, expected] = answers.map(({ message = '' }) =>
        message.replace(/(backend|defaults|proxy) '\S+'/gi, 'SECTION'),
      );
      expect(answers[0]).toMatchObject({ allowed: false });
      expect(actual).toBe(expected);
    }
  });
});
