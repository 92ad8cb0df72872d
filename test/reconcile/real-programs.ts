// Sites whose lines a real NGINX or HAProxy checks. The templates write them unescaped, as a careless extension does.
import { createHaproxyChecker } from '../../src/check/haproxy-checker.js';
import { postRequest } from '../admission/posting.js';
import { configOf } from '../differential/workload.js';
import { closeAtEnd } from '../support/cleanup.js';
import { openRooted } from '../support/runtime-world.js';

const TEMPLATE = `<% const secret = item.spec.secret && resources.secrets.find(item.metadata.namespace, item.spec.secret); %>
<% for (const line of item.spec.lines) { %>
<%= line.replace('SECRET', secret?.stringData.token ?? '') %>
<% } %>
`;

export function sitesConfig(file: string, frame: string, check: object) {
  return configOf({
    watchedResources: {
      sites: { apiVersion: 'example.org/v1', kind: 'Site', resource: 'sites', review: true },
      secrets: { apiVersion: 'v1', kind: 'Secret', resource: 'secrets' },
    },
    check,
    render: { debounce: '0ms' },
    components: { site: { source: 'sites', kind: 'text', group: 'sites', template: TEMPLATE } },
    outputs: { [file]: { kind: 'text', template: frame.replace('SITES', "<%~ group('sites') %>") } },
  });
}

export function nginxConfig(scope = 'full') {
  const paths = ['client_body', 'proxy', 'fastcgi', 'scgi', 'uwsgi'].map((name) => `${name}_temp_path ${name};\n`);
  const frame = `pid nginx.pid;\nevents {}\nhttp {\naccess_log off;\n${paths.join('')}SITES\n}\n`;
  const command = ['nginx', '-t', '-e', 'stderr', '-p', '{dir}', '-c', 'nginx.conf'];
  return sitesConfig('nginx.conf', frame, { command, scope });
}

export function haproxyConfig() {
  const defaults = 'defaults\n  mode http\n  timeout connect 1s\n  timeout client 1s\n  timeout server 1s\n';
  return sitesConfig('haproxy.cfg', `${defaults}frontend web\n  bind 127.0.0.1:8080\nSITES\n`, {});
}

export const nginxServer = (team: string, ...lines: string[]) => [
  'server {',
  'listen unix:check.sock;',
  `server_name ${team}.example.com;`,
  ...lines,
  '}',
];

/** The site `web` of a team, created in this year. Without lines, its deletion. */
export function siteOf(namespace: string, lines?: readonly string[], year = 2020, more = {}) {
  const metadata = { namespace, name: 'web', creationTimestamp: `${year}-01-01T00:00:00Z` };
  const object = { apiVersion: 'example.org/v1', kind: 'Site', metadata, spec: { lines, ...more } };
  return { alias: 'sites', namespace, name: 'web', text: lines && JSON.stringify(object) };
}

export async function openSites(config, objects, output?: string) {
  const checker = createHaproxyChecker({ settings: config.check });
  const checks: string[] = [];
  const onCheck = (lane, _, plan) => checks.push(`${lane} ${plan?.reason}`);
  const world = await openRooted({
    config,
    objects,
    checker,
    output,
    onCheck,
  });
  const { coordinator, host } = world.runtime;
  await coordinator.settled();
  return {
    world,
    checks,
    held: () => coordinator.quarantined.map(({ namespace }) => namespace).sort(),
    reasons: () => coordinator.quarantined.map(({ reason }) => reason).join('\n'),
    /** Every object that was ever reported as quarantined. */
    reported: () => [
      ...new Set(world.log.filter(({ msg }) => msg === 'object quarantined').map(({ object }) => object)),
    ],
    served: async () => (await host.request('acceptedFiles', null)).map(({ text }) => text).join(''),
    review: ({ namespace, name, text }) => {
      const kind = { group: 'example.org', version: 'v1', kind: 'Site' };
      const object = JSON.parse(text);
      return postRequest(world, { kind, namespace, name, operation: 'CREATE', dryRun: true, object, oldObject: null });
    },
    close: closeAtEnd(async () => {
      await world.close();
      await checker.close();
    }),
  };
}
