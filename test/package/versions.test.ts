import { expect, it } from '@jest/globals';
import { parse } from 'yaml';
import { captures, PAGES, read } from '../docs/pages.js';

const { version } = JSON.parse(read('package.json')) as { version: string };

it('has the version of package.json in the lock file and the chart', () => {
  expect(JSON.parse(read('package-lock.json'))).toMatchObject({ version, packages: { '': { version } } });
  expect(parse(read('deploy/chart/Chart.yaml'))).toMatchObject({ version, appVersion: version });
});

it('installs that version in every example', () => {
  const pattern = /(?:rendergate[:-]|\$IMAGE:|--version |targetRevision: |tag: |tags\/v)(0\.\d+\.\d+)/g;
  const named = [...PAGES, 'deploy/Dockerfile'].flatMap((page) => captures(read(page), pattern));
  expect(new Set(named)).toEqual(new Set([version]));
});

it.each([
  ['Kubernetes', 'test/e2e/setup/assets.ts', /kubernetes-server=([\d.]+)/g],
  ['Gateway API', 'test/conformance/gateway/go.mod', /gateway-api\/conformance v(\d+\.\d+)/g],
  ['HAProxy', 'scripts/with-haproxy-3.4.sh', /^branch=(.+)/gm],
  ['Node.js', '.github/workflows/ci.yml', /image: node:(\d+)/g],
  ['Node.js', '.nvmrc', /(\d+)/g],
  ['Node.js', 'package.json', /"node": ">=(\d+)/g],
  ['Node.js', 'action.yml', /node-version: (\d+)/g],
  ['Node.js', 'deploy/Dockerfile', /library\/node:(\d+)/g],
])('lists the version of %s in %s as supported', (software, file, pattern) => {
  const listed = captures(read('docs/reference/support.md'), new RegExp(`^\\| ${software} \\| ([\\d.]+)`, 'gm'));
  expect(listed).toContain(captures(read(file), pattern)[0]);
});
