import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import type { Scratch } from '../../support/scratch.js';

export const TEMPLATE = `<% const { timeout, url, loop } = item.data, { name } = item.metadata; %>
<% if (timeout === 'never') fail('data.timeout', 'must be finite'); %>
backend <%= name %>
  timeout server <%= url ? (http.fetch(url) ?? '404s') : (timeout ?? extraContext.timeout) %>
<% while (loop);
status({ rendered: { ready: true } });
if (timeout === '1h') event('Warning', 'Slow', 'an hour is long'); %>
`;

const CONFIG = {
  apiVersion: 'rendergate.dev/v1alpha1',
  kind: 'RenderConfig',
  metadata: { name: 'test' },
  spec: {
    watchedResources: { apps: { apiVersion: 'example.com/v1', kind: 'App', resource: 'apps', review: true } },
    components: {
      index: {
        sources: ['apps'],
        group: 'index',
        kind: 'text',
        effects: ['publishValue'],
        template: `<% const { name } = item.metadata;
shared.publish('names', name, { name });
shared.publish('keys', name, 'top' + 'secret'); %>`,
      },
      backends: {
        sources: ['apps'],
        group: 'backends',
        kind: 'haproxy',
        templateFile: 'backends.eta',
        effects: ['recordEvent', 'statusPatch'],
      },
    },
    outputs: {
      'haproxy.cfg': { kind: 'haproxy', template: "frontend web\n  bind 127.0.0.1:8080\n<%~ group('backends') %>" },
      'keys/': { kind: 'text', sensitive: true, cell: { group: 'index', name: 'keys' } },
    },
    http: { origins: { 'http://127.0.0.1:1': {} } },
    render: { timeout: '2s' },
    extraContext: { timeout: '5s' },
  },
};

export function app(name: string, data: object = {}): object {
  return { apiVersion: 'example.com/v1', kind: 'App', metadata: { name, namespace: 'shop' }, data };
}

export function testFile(tests: readonly object[]): string {
  return stringify({ fixtures: { objects: [app('a'), app('b')] }, tests });
}

/** Writes a small configuration with the test file `a.test.yaml`, and returns its directory. */
export function project(scratch: Scratch, tests: string | Buffer): string {
  const directory = mkdtempSync(join(scratch.path, 'config-'));
  writeFileSync(join(directory, 'rendergate.yaml'), stringify(CONFIG));
  writeFileSync(join(directory, 'backends.eta'), TEMPLATE);
  writeFileSync(join(directory, 'a.test.yaml'), tests);
  return directory;
}
