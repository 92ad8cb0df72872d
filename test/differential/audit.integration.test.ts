// Changes that break a certificate without touching its text, which an audit must not take for passed.
import { execFileSync } from 'node:child_process';
import { afterAll, expect, it } from '@jest/globals';
import { createHaproxyChecker } from '../../src/check/haproxy-checker.js';
import type { RenderHost } from '../../src/render/host/render-host.js';
import { reconcile, rootedHost } from '../support/rooted-host.js';
import { compareAudit, compareChecks, proofsOf } from './comparison.js';
import { changeOf, configOf } from './workload.js';

function selfSigned(key: string): string {
  const options = `req -x509 -nodes -newkey ${key} -subj /CN=test -keyout -`.split(' ');
  return execFileSync('openssl', options, { encoding: 'utf8', stdio: 'pipe' });
}

const STRONG = selfSigned('ec -pkeyopt ec_paramgen_curve:P-384');
const WEAK = selfSigned('rsa:2048');
const [KEY = '', CERTIFICATE = ''] = STRONG.split(/(?=-----BEGIN CERT)/);
const [OTHER_KEY = ''] = selfSigned('ec -pkeyopt ec_paramgen_curve:P-384').split(/(?=-----BEGIN CERT)/);
/** Too high for RSA with 2,048 bits. HAProxy before 3.0 refuses the keyword. */
const LEVEL = 'ssl-security-level 3';
const MISMATCHED = { 'b.pem': OTHER_KEY + CERTIFICATE };
const BIND = '  bind 127.0.0.1:8443 ssl crt-list crt-list.txt';
const OWN_BIND = '  bind 127.0.0.1:8444 ssl crt-list lists/own.txt';
const LIST = 'certs/a.pem a.test\ncerts/b.pem b.test\n';

interface Output {
  readonly global?: string;
  readonly bind?: string;
  readonly backend?: string;
  readonly list?: string;
  readonly ownList?: string;
  readonly certs?: Record<string, string>;
}

const withKeyFile = (key: string): Output => ({
  global: 'global\n  ssl-load-extra-del-ext',
  list: 'certs/a.pem a.test\ncerts/b.crt b.test\n',
  certs: { 'b.crt': CERTIFICATE, 'b.key': key },
});
const RAISED = { global: `global\n  ${LEVEL}` };

/** An output that passes, the next one, that one's verdict, and whether its audit leaves a certificate out. */
const CHANGES: Record<string, [Output, Output, 'passed' | 'refused', boolean]> = {
  'a backend changes': [{}, { backend: '  timeout server 2s' }, 'passed', true],
  'a backend breaks': [{}, { backend: '  timeout server x' }, 'refused', true],
  'a second list loads the certificate': [{}, { bind: `${BIND}\n${OWN_BIND}` }, 'passed', false],
  'a certificate gets another key': [{}, { certs: MISMATCHED }, 'refused', false],
  'a damaged OCSP response appears': [{}, { certs: { 'b.pem.ocsp': 'x' } }, 'refused', false],
  'the key file disappears': [
    { certs: { 'b.pem': CERTIFICATE, 'b.pem.key': KEY } },
    { certs: { 'b.pem': CERTIFICATE } },
    'refused',
    false,
  ],
  'a key file with another name changes': [withKeyFile(KEY), withKeyFile(OTHER_KEY), 'refused', false],
  'the security level rises': [{}, RAISED, 'refused', false],
  'it rises in a line without indentation': [{}, { global: `global\n${LEVEL}` }, 'refused', false],
  'it rises below an indented header': [{ global: ' global' }, { global: ` ${RAISED.global}` }, 'refused', false],
  'the bind line changes': [{}, { bind: `${BIND} alpn h2` }, 'passed', false],
  'the bind line of a list in a directory changes': [
    { bind: OWN_BIND },
    { bind: `${OWN_BIND} alpn h2` },
    'passed',
    false,
  ],
  'only another list gets a bind line': [
    { ownList: 'certs/a.pem\n' },
    { ownList: 'certs/a.pem\n', bind: `${BIND}\n${OWN_BIND}` },
    'passed',
    true,
  ],
  'the entry gets a bad option': [
    {},
    { list: LIST.replace(' b.test', ' [ciphers NONSENSE] b.test') },
    'refused',
    false,
  ],
  'a condition turns the bind line on': [
    { certs: MISMATCHED, bind: `.if 0\n${BIND}\n.endif` },
    { certs: MISMATCHED, bind: `.if 1\n${BIND}\n.endif` },
    'refused',
    false,
  ],
  'another bind line loads the directory': [
    {},
    { bind: `${BIND}\n  bind 127.0.0.1:8445 ssl crt certs/` },
    'passed',
    false,
  ],
  'a server names the certificate in quotes': [
    {},
    { backend: "  server one 127.0.0.1:1 ssl verify none crt 'certs/b.pem'" },
    'passed',
    false,
  ],
};

function mainFile({ global = 'global', bind = BIND, backend = '' }: Output): string {
  const defaults = 'defaults\n  mode http\n  timeout client 1s\n  timeout server 1s\n  timeout connect 1s';
  return `${global}\n${defaults}\nfrontend https\n  bind 127.0.0.1:8080\n${bind}\nbackend web\n${backend}\n`;
}

/** The object `version` selects one of the outputs, which the templates hold as literal text. */
function openHost(outputs: readonly Output[]): Promise<RenderHost> {
  const branches = (textOf: (output: Output) => string): string =>
    outputs
      .map(
        (output, index) => `<% if (resources.parts.list()[0].spec.index === ${index}) { %>\n${textOf(output)}<% } %>\n`,
      )
      .join('');
  const template = `<% for (const [name, pem] of Object.entries(item.spec.certs)) shared.publish('file', name, pem);
    shared.publish('list', 'own.txt', item.spec.list); %>`;
  const config = configOf({
    watchedResources: { parts: { apiVersion: 'example.org/v1', kind: 'Part', resource: 'parts' } },
    check: { scope: 'change' },
    components: { files: { source: 'parts', group: 'files', kind: 'text', effects: ['publishValue'], template } },
    outputs: {
      'haproxy.cfg': { kind: 'haproxy', template: branches(mainFile) },
      'crt-list.txt': { kind: 'crtList', template: branches(({ list = LIST }) => list) },
      'lists/': { kind: 'crtList', cell: { group: 'files', name: 'list' } },
      'certs/': { kind: 'text', sensitive: true, cell: { group: 'files', name: 'file' } },
    },
  });
  return rootedHost(config, [version(outputs, 0)]);
}

function version(outputs: readonly Output[], index: number) {
  const { ownList: list = LIST, certs } = outputs[index] ?? {};
  const spec = { index, list, certs: { 'a.pem': STRONG, 'b.pem': WEAK, ...certs } };
  const metadata = { namespace: 'test', name: 'version' };
  return changeOf('parts', 'version', { apiVersion: 'example.org/v1', kind: 'Part', metadata, spec });
}

async function renderOf(host: RenderHost): Promise<number> {
  const reply = await reconcile(host);
  if (reply.kind !== 'rendered' || reply.quarantined.length > 0) throw new Error(JSON.stringify(reply));
  return reply.render;
}

const checker = createHaproxyChecker({ settings: configOf({ extends: 'shipped' }).check });
afterAll(() => checker.close());

it.each(Object.entries(CHANGES))(
  'an audit has the full verdict if %s',
  async (_what, [before, after, expected, skips]) => {
    const host = await openHost([before, after]);
    try {
      const first = await renderOf(host);
      expect((await compareChecks(host, checker, first)).verdict).toBe('passed');
      const proofs = await proofsOf(host, checker, first);
      await host.request('store', { changes: [version([before, after], 1)] });
      const render = await renderOf(host);
      const { verdict } = await compareChecks(host, checker, render);
      expect([verdict, await compareAudit(host, checker, { render, verdict }, proofs)]).toEqual([expected, skips]);
    } finally {
      await host.close();
    }
  },
);
