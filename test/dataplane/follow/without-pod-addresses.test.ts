import { expect, it } from '@jest/globals';
import { disablePodServers, withConfirmedPods } from '../../../src/dataplane/follow/without-pod-addresses.js';
import { differenceFrom, publicationOf } from '../../../src/dataplane/publish/publication.js';

/** A line that ends with "!" is to be disabled. */
const CONFIG = `# A comment
global
backend shop_web
  server 10.0.0.1:80 10.0.0.1:80 id 7 !
  server fd00::1:80 [fd00::1]:80 ssl verify none !
  server canary-0123abcd_10.0.0.2:80 10.0.0.2:80 weight 0 !
  server last-resort_10.96.0.1:80 10.96.0.1:80 backup no-check
backend shop_headless
  server 10.0.0.3:80 10.0.0.3:80 !
  server last-resort_10.0.0.3:80 10.0.0.3:80 backup no-check !
backend shop_only-canary
  server canary-0123abcd_10.0.0.4:80 10.0.0.4:80 weight 0 !
backend shop_service-upstream
  server 10.96.0.2:80 10.96.0.2:80 # fixed address
  server last-resort_10.96.0.2:80 10.96.0.2:80 backup no-check
backend shop_external
  server db.example.com:80 db.example.com:80 resolvers cluster
backend of-another-template
  server 10.0.0.5:80 10.0.0.5:80
`;
const PUBLISHED = CONFIG.replaceAll(' !', '');

it('disables the servers with a Pod address, and changes nothing else', () => {
  expect(disablePodServers(PUBLISHED)).toBe(CONFIG.replaceAll(' !', ' disabled'));
});

const TABLE = new Map(
  Object.entries({
    shop: ['10.0.0.1', '10.0.0.2'],
    'shop/web': ['10.0.0.1', 'fd00::1'],
    'shop/grown': ['10.0.0.1', '10.0.1.1', '10.0.1.2'],
    'blog/web': ['10.0.0.2'],
  }).map(([owner, addresses]) => [owner, new Set(addresses)]),
);

it.each([
  ['keeps a Service whose Pods are the same', 'shop/web', ['10.0.0.1', '[fd00::1]'], '10.96.0.1'],
  ['keeps a Service that has only gained Pods', 'shop/grown', ['10.0.0.1'], '10.96.0.1'],
  ['keeps a Service of another namespace than the route', 'blog/web', ['10.0.0.2'], '10.96.0.1'],
  ['disables an address that another Service has now', 'shop/web', ['10.0.0.1', '10.0.0.2!'], '10.96.0.1'],
  ['prefers the cluster IP to a few overloaded Pods', 'shop/grown', ['10.0.0.1!', '10.0.0.2!'], '10.96.0.1'],
  ['keeps the last Pod of a headless Service', 'shop/grown', ['10.0.0.2!', '10.0.0.1'], '10.0.0.2!'],
  ['disables the Pods of a deleted Service', 'shop/gone', ['10.0.0.1!'], '10.96.0.1'],
  ['goes by the namespace in the output of earlier releases', undefined, ['10.0.0.2', '10.0.0.3!'], '10.96.0.1'],
])('with a table of endpoints, %s', (_, service, pods, lastResort) => {
  const line = (name, address) => `  server ${name} ${address.replace(/!?$/, ':80$&')}`;
  const config = [
    'backend shop_site',
    service ? `  # endpoints of ${service}` : '',
    ...pods.map((address, at) => line(`pod-${at}`, address)),
    line('last-resort_10.96.0.1:80', lastResort),
  ].join('\n');
  expect(disablePodServers(config.replaceAll('!', ''), TABLE)).toBe(config.replaceAll('!', ' disabled'));
});

/** Pods are named by the last number of their address, and the last resort is 0. */
function disabledBy(
  states,
  { pods = [1, 2, 3, 4], lastResort = '10.96.0.1', confirmed = 'all', service = 'shop/web' },
) {
  const config = [
    'backend shop_site',
    '  # endpoints of shop/web',
    ...pods.map((pod) => `  server pod_${pod} 10.0.0.${pod}:80`),
    `  server last-resort_0 ${lastResort}:80`,
  ].join('\n');
  const withdrawals = states.map(([pod, state]) => [service, `10.0.0.${pod}`, state]);
  const result = disablePodServers(config, confirmed, withdrawals);
  return [...result.matchAll(/_(\d) \S+ disabled$/gm)].map(([, pod]) => Number(pod));
}

const gone = (...pods) => pods.map((pod) => [pod, 'gone']);
const terminating = (...pods) => pods.map((pod) => [pod, 'terminating']);

it.each([
  ['keeps the sessions of the last Pod', gone(1, 2, 3), {}, [1, 2, 3]],
  ['keeps an address that another Service has lost', gone(1), { service: 'blog/web' }, []],
  ['disables a last resort that repeats the Pod', gone(1), { lastResort: '10.0.0.1' }, [1, 0]],
  ['disables a terminating Pod', terminating(2), {}, [2]],
  ['keeps the only Pod while it serves', terminating(1), { pods: [1] }, []],
  ['keeps half of the Pods while they serve', terminating(4, 3, 1), {}, [3, 4]],
  ['counts the Pods that are gone against that half', [...gone(1), ...terminating(2, 3)], {}, [1, 2]],
  ['believes a table in which the Pod has returned', gone(1), { pods: [1], confirmed: TABLE }, []],
])("with a leader's withdrawals, %s", (_, states, options, expected) => {
  expect(disabledBy(states, options)).toEqual(expected);
});

it('differs from the publication in haproxy.cfg alone', async () => {
  const plain = publicationOf(['haproxy.cfg', 'other'].map((name) => ({ name, text: PUBLISHED, sensitive: false })));
  const held = new Map((await plain.list()).files.map((file) => [file.name, file]));
  const { publication: guarded } = await withConfirmedPods(plain, 'none');
  expect(differenceFrom(held, await guarded.list()).changed.map(({ name }) => name)).toEqual(['haproxy.cfg']);
  expect(await guarded.texts(['other', 'haproxy.cfg'])).toEqual([[PUBLISHED], [disablePodServers(PUBLISHED)]]);
});
