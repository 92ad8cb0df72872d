import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { beforeAll, describe, expect, it } from '@jest/globals';

import { developmentCertificate } from '../../src/server/development-certificate.js';
import { rendergate } from '../cli/run-cli.js';
import { ingress as ingressOf, ingressClass, rule, service, tlsSecret } from '../support/objects.js';
import { makeScratch } from '../support/scratch.js';

/** What the shipped configuration says when one namespace comes into the hosts of another, and hosts have no owners. */
const scratch = makeScratch();
const warnings = new Map<string, readonly string[]>();

beforeAll(async () => {
  const pair = await developmentCertificate(join(scratch.path, 'certs'), ['shop.example.org', 'b.example.com']);
  const resources = scratch.folder('resources');
  const stored = [
    ingressClass,
    ...service('victim', 'web'),
    ...service('other', 'web'),
    tlsSecret('victim/tls', pair),
    ingress('victim', 'wild', ['*.example.com'], '2025-01-01T00:00:00Z', ['*.example.com']),
    ingress('victim', 'shop', ['shop.example.org'], '2025-01-01T00:00:00Z'),
  ];
  writeFileSync(join(resources, 'stored.json'), stored.map((object) => JSON.stringify(object)).join('\n---\n'));
  const changes = [
    ingress('other', 'below', ['pay.example.com']),
    { ...ingress('other', 'no-paths', []), spec: { ingressClassName: 'haproxy', rules: [{ host: 'a.example.com' }] } },
    ingress('other', 'same-host', ['shop.example.org'], undefined, [], '/login'),
    ingress('victim', 'own', ['own.example.com', 'shop.example.org'], undefined, [], '/own'),
    ingress('other', 'alone', ['alone.example.net']),
  ];
  const input = changes.map((object) => JSON.stringify(object)).join('\n---\n');
  const args = ['review', '-f', '-', '--operation', 'CREATE', '--resources', resources, '--output', 'json'];
  const values = join(scratch.path, 'values.yaml');
  writeFileSync(values, 'extraContext: { hostOwnership: { mode: none } }');
  const { stdout } = await rendergate([...args, '--values', values], { input });
  const results = JSON.parse(stdout) as { object: { name: string }; verdict: string; warnings: string[] }[];
  for (const { object, verdict, warnings: said } of results) {
    if (verdict !== 'allowed') throw new Error(`${object.name}: ${verdict}`);
    warnings.set(object.name, said);
  }
}, 60_000);

function ingress(
  namespace: string,
  name: string,
  hosts: readonly string[],
  creationTimestamp = '2026-05-05T00:00:00Z',
  tls: readonly string[] = [],
  path = '/',
): object {
  const spec = {
    ...(tls.length > 0 && { tls: [{ hosts: tls, secretName: 'tls' }] }),
    rules: hosts.map((host) => rule(host, ['Prefix', path, 'web'])),
  };
  return ingressOf(namespace, name, spec, {}, { creationTimestamp });
}

describe('a namespace that comes into the hosts of another is told', () => {
  it.each([
    ['below', ['Ingress victim/wild loses pay.example.com/ to Ingress other/below']],
    ['no-paths', ['Ingress victim/wild loses a.example.com/: Ingress other/no-paths takes the host, and answers 404']],
    ['same-host', ['Ingress victim/shop loses shop.example.org/login to Ingress other/same-host']],
  ])('%s', (name, expected) => {
    expect(warnings.get(name)).toEqual(expected);
  });

  it('which its own hosts are not a reason for', () => {
    expect(warnings.get('own')).toEqual([
      'Ingress victim/shop loses shop.example.org/own to Ingress victim/own',
      'Ingress victim/wild loses own.example.com/: Ingress victim/own takes the host, and answers 404',
    ]);
    expect(warnings.get('alone')).toEqual([]);
  });
});
