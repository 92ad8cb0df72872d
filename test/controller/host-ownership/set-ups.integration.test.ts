// The table "Common set-ups" of docs/guides/host-ownership.md: each is denied or admitted, and one command is enough.
import { expect, it } from '@jest/globals';
import { service } from '../../support/objects.js';
import { openCluster } from '../cluster.js';
import { delegating, PLATFORM, SHOP, site } from './objects.js';

const CHALLENGE = '/.well-known/acme-challenge/token';
const teams = (count) => Array.from({ length: count }, (_, index) => `team${index}`);
const onOneHost = (count) => teams(count).map((team, index) => site(`${team}/web`, index, [`${SHOP}/${team}`]));
const previews = teams(3).map((team, index) => site(`${team}/web`, index + 1, [`${team}.preview.example.com`]));
const catchAll = site('platform/any', 0, ['*.preview.example.com']);
const shop = site('shop/web', 0, [SHOP, 'help.example.com']);
const proxy = site('login/oauth2', 1, [`${SHOP}/oauth2`, 'help.example.com/oauth2']);
const solver = (namespace) => site(`${namespace}/solver`, 1, [SHOP + CHALLENGE]);

/** Applies the objects in turn to a running install, and counts those that are denied. */
async function denials(objects, hostOwnership = {}) {
  const services = objects.flatMap(({ metadata }) => service(metadata.namespace, 'web'));
  const cluster = await openCluster([...PLATFORM, ...services], { hostOwnership: { mode: 'adopt', ...hostOwnership } });
  await cluster.readBack();
  let denied = 0;
  for (const object of objects) {
    if ((await cluster.review(object)).message === '') await cluster.store(object);
    else denied++;
  }
  await cluster.close();
  return denied;
}

it.each([
  ['preview environments', previews],
  ['cert-manager beside the Ingress', [shop, solver('shop')]],
])('no command is needed for %s', async (_, objects) => expect(await denials(objects)).toBe(0));

it.each([
  ['five namespaces of one team', onOneHost(5), { grants: { [SHOP]: teams(5) } }],
  ['48 applications on one host', onOneHost(48), { grants: { [SHOP]: ['*'] } }],
  ['a central namespace of cert-manager', [shop, solver('certs')], { solverNamespaces: ['certs'] }],
  ['a cluster of one team', onOneHost(3), { mode: 'none' }],
])('one setting admits %s', async (_, objects, setting) => {
  expect(await denials(objects.slice(0, 2))).toBe(1);
  expect(await denials(objects, setting)).toBe(0);
});

it.each([
  ['oauth2-proxy', shop, '*.example.com/oauth2=login', [proxy]],
  ['previews below a catch-all', catchAll, '*.preview.example.com=*', previews],
])('one annotation admits %s', async (_, owner, entry, others) => {
  expect(await denials([owner, ...others])).toBe(others.length);
  expect(await denials([delegating(owner, entry), ...others])).toBe(0);
});
