// RUNTIME_SEED and RUNTIME_RUNS select other or more histories. The test uses the first haproxy in PATH.
import * as fc from 'fast-check';
import { freePorts } from '../../support/free-ports.js';
import { until } from '../../support/until.js';
import { type Files, hasDynamicBackends, pemOf, PREAMBLE, RunningProxy, SHORT_IDLE } from './running-proxy.js';

const BACKENDS = ['plain', 'hashed', 'first', 'sticky', 'secure'];
const DYNAMIC = ['d0', 'd1', 'd2'];
/** The first is always in the file, and the others only while a backend uses them. */
const PROFILES = [
  'balance first\n  option forwardfor header x-client\n  http-response set-header x-profile %[be_name]',
  'balance uri\n  cookie D insert dynamic\n  dynamic-cookie-key key\n  http-request deny if { path /b }',
  'balance first\n  option httpchk\n  default-server check inter 30s ssl verify none crt certs/client.pem sni str(p0)',
];
const HOSTS = ['a.test', 'b.test', 'c.test', '*.w.test !no.w.test', 'x.w.test'];
const PATHS = ['/', '/a', '/a/', '/a/b', '/a/b/c', '/b', '/b;c', '/ab'];
const KEYS = [...PATHS, '@1', 'quit', '<<', 'é', 'k\\', ' #k'];
const VALUES = ['one', 'two', 'x; disable frontend main', 'y <<', 'z\\', '#0', '"a  b"'];

const index = fc.nat(3);
const servers = fc.uniqueArray(fc.record({ id: fc.nat(5), port: index, weight: fc.constantFrom(1, 1, 0, 7) }), {
  selector: ({ id }) => id,
});
const entries = (keys: readonly string[]) => fc.array(fc.tuple(fc.constantFrom(...keys), fc.constantFrom(...VALUES)));
const parts = {
  servers: fc.tuple(...BACKENDS.map(() => servers)),
  dynamic: fc.tuple(...DYNAMIC.map(() => fc.option(fc.record({ profile: fc.nat(2), servers }), { freq: 2 }))),
  prefixes: entries(KEYS),
  single: fc.constantFrom('', '/a/b/c/d one\n', '/a/b/c/d two\n'),
  patterns: entries(['^/a', 'b$', '^/a/.', '.', ';']),
  filler: fc.constantFrom(0, 0, 1500),
  contents: fc.tuple(index, index, index, index),
  client: index,
  /** The certificate of a host that verifies clients. It can arrive at run time, but its removal would reload. */
  verifying: fc.option(index, { freq: 2 }),
  hosts: fc.uniqueArray(
    fc.record({
      host: fc.constantFrom(...HOSTS),
      file: index,
      options: fc.constantFrom('', '[alpn h2]'),
    }),
    { selector: ({ host }) => host, minLength: 1 },
  ),
};
const models = fc.record(parts);
type Model = typeof models extends fc.Arbitrary<infer T> ? T : never;

const origin = new RunningProxy();
const live = new RunningProxy();
const fresh = new RunningProxy();
let pems: string[];
let ports: number[];

beforeAll(async () => {
  pems = await Promise.all(['p0', 'p1', 'p2', 'p3'].map(pemOf));
  ports = await freePorts(8);
  const tls = 'ssl crt origin.pem ca-file all.pem verify required crt-ignore-err all ca-ignore-err all';
  await origin.start({
    'origin.pem': pems[0] ?? '',
    'all.pem': pems.join(''),
    'haproxy.cfg': `${PREAMBLE}frontend origin
${ports.map((port, at) => `  bind 127.0.0.1:${port} ${at < 4 ? '' : tls}`).join('\n')}
  http-request return status 200 hdr x-port %[dst_port]/%[req.hdr_cnt(x-client)] hdr x-tls %[ssl_fc_sni]/%[ssl_c_s_dn(cn)]
`,
  });
});

function render(model: Model, structural = false, hasAllProfiles = false): Files {
  const lines = (at: number, options: (id: number) => string, offset = 0, list = model.servers[at]): string =>
    (list ?? [])
      .map(
        ({ id, port, weight }) => `  server s${id} 127.0.0.1:${ports[port + offset]} weight ${weight} ${options(id)}`,
      )
      .join('\n');
  const withId = (id: number): string => `id ${id * 997 + 5}`;
  const profiles = PROFILES.map((text, at) =>
    at === 0 || hasAllProfiles || model.dynamic.some((backend) => backend?.profile === at)
      ? `defaults p${at}\n${PREAMBLE.split('defaults\n')[1]}  default-server ${SHORT_IDLE}\n  ${text}\n`
      : '',
  );
  const dynamic = model.dynamic.map((backend, at) =>
    backend
      ? `backend ${DYNAMIC[at]} from p${backend.profile}\n${lines(0, withId, backend.profile === 2 ? 4 : 0, backend.servers)}\n`
      : '',
  );
  const map = (list: readonly (readonly string[])[]): string => list.map((entry) => `${entry.join(' ')}\n`).join('');
  const filler = Array.from({ length: model.filler }, (_, at) => [`/filler/${at}/`, 'some-backend']);
  const list = model.hosts.map(({ host, file, options }) => `certs/${file}.pem ${options} ${host}\n`);
  if (model.verifying !== null)
    list.push(`certs/${model.verifying}.pem [ca-file certs/ca.pem verify optional] v.test\n`);
  // The first two files exist even while no entry uses them.
  const files = [0, 1, model.verifying ?? 0, ...model.hosts.map(({ file }) => file)];
  return {
    'haproxy.cfg': `${PREAMBLE}  default-server maxconn 50 init-addr none ${SHORT_IDLE}
frontend main
  bind unix@http.sock
  bind unix@tls.sock ssl crt-list list.txt strict-sni alpn http/1.1
  http-request return status 200 hdr x-maps %[path,map_str(prefix.map)]|%[path,map_beg(prefix.map)]|%[path,map_reg(regex.map)] unless { req.hdr(backend) -m found }
  http-response set-header x-server %s
  use_backend %[req.hdr(backend)]
backend plain
  default-server check inter 30s
${lines(0, () => '')}
backend hashed
  balance uri
${lines(1, withId)}
backend first
  balance first
${lines(2, withId)}
backend sticky
  balance uri
  cookie S insert dynamic
  dynamic-cookie-key key
${lines(3, withId)}
backend secure
  balance first
  option http-server-close
${lines(4, (id) => `${withId(id)} ssl verify none ca-file certs/ca.pem crt certs/client.pem sni str(p0)`, 4)}
${structural ? 'backend extra\n' : ''}${profiles.join('')}${dynamic.join('')}`,
    'prefix.map': map([...model.prefixes, ...filler]) + model.single,
    'regex.map': map(model.patterns),
    'list.txt': `# hosts\n${list.join('')}\n# end\n`,
    'certs/client.pem': pems[model.client] ?? '',
    'certs/ca.pem': `${pems[0]?.split('\n\n')[0]}\n`,
    ...Object.fromEntries(files.map((file) => [`certs/${file}.pem`, pems[model.contents[file] ?? 0] ?? ''])),
  };
}

async function serversOf(proxy: RunningProxy): Promise<string[]> {
  // Backend, name, maxconn, status, weight, address and cookie.
  const rows = (await proxy.ask('show stat -1 4 -1')).map((row) => row.replace(/,UP \d\/\d,/, ',UP,').split(','));
  return rows
    .map((row) =>
      [0, 1, 6, 17, 18, 73, 74]
        .map((at) => row[at])
        .join(' ')
        .replace(/DRAIN \d\/\d/, 'DRAIN'),
    )
    .sort();
}

/** What HAProxy reports, and what clients see. */
async function observe(proxy: RunningProxy, model: Model): Promise<unknown> {
  const map = async (name: string) => (await proxy.ask(`show map ${name}`)).map((row) => row.replace(/^\S+ /, ''));
  const responses: string[] = [];
  for (const path of [...PATHS, '/a/b/c/d/e']) {
    responses.push(`${path} ${(await proxy.get(path)).headers['x-maps']}`);
    for (const backend of [...(path === '/' ? BACKENDS.slice(1) : ['hashed', 'sticky']), ...DYNAMIC]) {
      const { status, headers } = await proxy.get(path, { headers: { backend } });
      const seen = ['x-server', 'x-port', 'x-tls', 'x-profile', 'set-cookie'].map((name) => headers[name]);
      responses.push([backend, path, status, ...seen].join(' '));
    }
  }
  const names = ['a.test', 'b.test', 'c.test', 'x.w.test', 'y.w.test', 'no.w.test', 'v.test'];
  const usesCa = model.verifying !== null;
  return {
    responses,
    backends: (await proxy.ask('show backend')).sort(),
    servers: await serversOf(proxy),
    prefixes: (await map('prefix.map')).sort(),
    patterns: await map('regex.map'),
    list: (await proxy.ask('show ssl crt-list list.txt')).sort(),
    // The client certificate of a deleted server stays in the store.
    certificates: (await proxy.ask('show ssl cert')).filter((name) => name !== 'certs/client.pem'),
    ca: usesCa && (await proxy.ask('show ssl ca-file certs/ca.pem')).filter((line) => line.startsWith('SHA1')),
    handshakes: await Promise.all(names.map((name) => proxy.handshake(name))),
  };
}

test('after any history, the running HAProxy equals a freshly started one', async () => {
  const isDynamic = hasDynamicBackends();
  const step = fc.record({ edit: fc.record(parts, { requiredKeys: [] }), structural: fc.nat(4).map((n) => n === 4) });
  const property = fc.asyncProperty(
    models,
    fc.array(step, { minLength: 4 }),
    parts.single,
    async (first, steps, single) => {
      let model = first;
      await live.start(render(model, false, true));
      for (const { edit, structural } of [...steps, { edit: { single }, structural: false }]) {
        if (edit.dynamic !== undefined || model === first) {
          const before = model.dynamic;
          model = { ...model, dynamic: edit.dynamic ?? before };
          // Only a backend that keeps its name and changes its profile reloads. Here it is deleted first.
          const kept = before.map((old, at) => (old?.profile === model.dynamic[at]?.profile ? old : null));
          for (const dynamic of [kept as Model['dynamic'], model.dynamic]) {
            const { reloadReason } = await live.publish(render({ ...model, dynamic }));
            if (isDynamic) expect(reloadReason).toBeUndefined();
            else if (reloadReason !== undefined && dynamic === model.dynamic) await live.reload();
          }
        }
        model = { ...model, ...edit, verifying: edit.verifying ?? model.verifying };
        // A backend that comes and goes leaves a reload pending for some steps.
        const { reloadReason } = await live.publish(render(model, structural));
        expect(reloadReason).toBe(structural ? 'backend extra was added' : undefined);
        // Leaves idle connections for the next step.
        for (const backend of ['first', ...DYNAMIC]) await live.get('/', { headers: { backend } });
      }
      await fresh.start(render(model));
      const size = async (proxy: RunningProxy) => (await proxy.ask('show stat')).length;
      const count = await size(fresh);
      await until(async () => (await size(live)) === count, 20_000, 'the deletion of drained servers and backends');
      expect(await observe(live, model)).toEqual(await observe(fresh, model));
    },
  );
  const { RUNTIME_SEED = 1, RUNTIME_RUNS = 4 } = process.env;
  await fc.assert(property, { seed: Number(RUNTIME_SEED), numRuns: Number(RUNTIME_RUNS), endOnFailure: true });
}, 900_000);
