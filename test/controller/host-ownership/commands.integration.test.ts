import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { parse } from 'yaml';
import { documents, rendergate } from '../../cli/run-cli.js';
import { closeAtEnd } from '../../support/cleanup.js';
import { ingressClass, service } from '../../support/objects.js';
import { makeScratch } from '../../support/scratch.js';
import { delegating, SHOP, site } from './objects.js';

const scratch = makeScratch();
closeAtEnd(() => scratch.remove());
let files = 0;
function file(text) {
  const path = join(scratch.path, `${files++}.yaml`);
  writeFileSync(path, text);
  return path;
}

/** Manifests have no creation times. `blog` comes before `shop` by name, and `wiki` after it. */
const manifest = (title, place) => {
  const { metadata, ...object } = site(title, 0, [place]);
  return { ...object, metadata: { ...metadata, creationTimestamp: undefined } };
};
const BASE = [ingressClass, ...['shop', 'blog', 'wiki', 'login'].flatMap((namespace) => service(namespace, 'web'))];
const web = manifest('shop/web', SHOP);
const login = manifest('login/oauth2', `${SHOP}/oauth2`);
const tree = (objects) => file(documents([...BASE, ...objects]));

describe.each([
  ['review', (stored, added) => rendergate(['review', '-f', file(documents([added])), '--resources', tree(stored)])],
  ['diff', (stored, added) => rendergate(['diff', tree(stored), tree([...stored, added])])],
])('%s', (_, judge) => {
  it.each(['blog', 'wiki'])('denies a path of %s, with the command for the owner', async (namespace) => {
    const { code, stdout } = await judge([web], manifest(`${namespace}/web`, `${SHOP}/x`));
    expect(stdout).toContain(
      `kubectl annotate ingress web -n shop rendergate.dev/delegate-hosts='${SHOP}/x=${namespace}'`,
    );
    expect(code).toBe(1);
  });

  it('admits a further path of a namespace that shares the host', async () => {
    expect(await judge([web, login], manifest('login/sso', `${SHOP}/sso`))).toMatchObject({ code: 0 });
  });

  it('keeps a delegate to its path', async () => {
    const stored = [delegating(web, `${SHOP}/blog=blog`), manifest('blog/web', `${SHOP}/blog`)];
    expect(await judge(stored, manifest('blog/feed', `${SHOP}/blog/feed`))).toMatchObject({ code: 0 });
    expect(await judge(stored, manifest('blog/login', `${SHOP}/login`))).toMatchObject({ code: 1 });
  });
});

it('review says that it cannot judge a host if the resources already contain the change', async () => {
  const { code, stderr } = await rendergate([
    'review',
    '-f',
    file(documents([login])),
    '--resources',
    tree([web, login]),
  ]);
  expect(stderr).toContain('ingresses login/oauth2: not checked whether it may share its host');
  expect(code).toBe(0);
});

const shared = [web, login, manifest('wiki/any', '*.example.com')];
const GRANTS = { [SHOP]: ['login', 'shop'], '*.example.com': ['*', 'wiki'] };

it('prints the grants with which a cluster can be rebuilt in any order', async () => {
  const { stdout } = await rendergate([
    'host-ownership',
    '--mode',
    'adopt',
    '--print-grants',
    '--resources',
    tree(shared),
  ]);
  expect(parse(stdout)).toEqual({ extraContext: { hostOwnership: { mode: 'adopt', grants: GRANTS } } });
  for (const order of [shared, shared.toReversed()]) {
    const args = ['review', '-f', file(documents(order)), '--resources', tree([])];
    expect(await rendergate(args)).toMatchObject({ code: 1 });
    expect(await rendergate([...args, '--values', file(stdout)])).toMatchObject({ code: 0 });
  }
});

it('migrate prints those grants, and blocks no Ingress for them', async () => {
  const ofNginx = shared.map((object) => ({ ...object, spec: { ...object.spec, ingressClassName: 'nginx' } }));
  const { code, stdout } = await rendergate(['migrate', '--resources', tree(ofNginx), '--output', 'json']);
  expect(JSON.parse(stdout).controllers[0].values.extraContext.hostOwnership).toEqual({ grants: GRANTS });
  expect(code).toBe(0);
});

it('the upgrade check names a solver that loses its host once the wildcard above it is adopted', async () => {
  const solver = manifest('blog/solver', `${SHOP}/.well-known/acme-challenge/token`);
  const objects = [manifest('blog/any', '*.example.com'), web, solver];
  const { stdout } = await rendergate(['upgrade-check', '--resources', tree(objects)]);
  expect(stdout).toMatch(/close these objects.*\n {2}ingresses blog\/solver: /);
});

it('the upgrade check stops for an object that would be closed, until that is accepted', async () => {
  const solver = manifest('blog/solver', `${SHOP}/.well-known/acme-challenge/token`);
  const open = await rendergate(['upgrade-check', '--resources', tree(shared)]);
  expect(open).toMatchObject({ code: 0, stdout: expect.stringContaining(`  ${SHOP}: login, shop\n`) });
  const args = ['upgrade-check', '--resources', tree([...shared, solver])];
  const { code, stdout } = await rendergate(args);
  expect(stdout).toMatch(/close these objects.*\n {2}ingresses blog\/solver: .*solverNamespaces/);
  expect(code).toBe(1);
  const [, acceptLoss] = /acceptLoss to (\S+)/.exec(stdout);
  const accepted = await rendergate([...args, '--values', file(JSON.stringify({ acceptLoss }))]);
  expect(accepted).toMatchObject({ code: 0, stdout: expect.stringContaining('ingresses blog/solver') });
  expect((await rendergate([...args, '--from', '0.8.0'])).code).toBe(0);
});
