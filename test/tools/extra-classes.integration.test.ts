// The offline commands with an internal class.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { manifests, rendergate } from '../cli/run-cli.js';
import { ingress, rule, service } from '../support/objects.js';
import { makeScratch } from '../support/scratch.js';

const scratch = makeScratch();
afterAll(() => scratch.remove());

const VALUES = join(scratch.path, 'values.json');
writeFileSync(VALUES, JSON.stringify({ extraIngressClasses: { internal: { service: { type: 'ClusterIP' } } } }));
const site = (name: string, ingressClassName: string | undefined, path = '/') =>
  ingress('shop', name, { ingressClassName, rules: [rule('wiki.test', ['Prefix', path, 'web'])] });
const tree = (name: string, ...objects: object[]) =>
  manifests(scratch.folder(name), [...service('shop', 'web', 80), site('status', undefined, '/status'), ...objects]);
const INTERNAL = tree('internal', site('wiki', 'internal'));
const PUBLIC = tree('public', site('wiki', 'rendergate'));
const run = (...args: string[]) =>
  rendergate([...args, '--values', VALUES, '--ingress-class=internal', '--ingress-class=rendergate']);

it('diff fails for a move to the public class, and not for the way back', async () => {
  expect(await run('diff', INTERNAL, PUBLIC, '--fail-on=exposed')).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('was only on IngressClass internal'),
  });
  expect(await run('diff', PUBLIC, INTERNAL, '--fail-on=exposed')).toMatchObject({ code: 0 });
});

it('routes names the address of each route', async () => {
  const { stdout } = await run('routes', '--resources', INTERNAL);
  expect(stdout).toMatch(/IngressClass internal.*wiki|wiki.*IngressClass internal/);
});

it('explain answers for each address', async () => {
  const { stdout } = await run('explain', '--resources', INTERNAL, '--url', 'http://wiki.test/status');
  expect(stdout).toMatch(
    /Entry point: Ingress\n[^]*shop\/status[^]*Entry point: IngressClass internal\n[^]*shop\/wiki/,
  );
});
