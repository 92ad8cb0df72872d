import * as fc from 'fast-check';
import { formatCommand } from '../../../src/dataplane/runtime/command.js';
import { planBetween } from '../../../src/dataplane/runtime/plan-update.js';

const CONFIG = String.raw`frontend main
  # update-stages hosts.map ^[^*]
  # update-stages paths.map ^=?[^=*] ^=?\*\.
  # lookup-order hosts.map
  # lookup-order paths.map ^=[^/]*/ ^[^=]
  # lookup-order mixed.map ^=
  # lookup-order invalid.map (
  http-request set-var(txn.site) req.hdr(host),map_str(hosts.map)
  use_backend %[base,map_beg(paths.map)]
  use_backend %[base,map_reg(mixed.map),map_beg(mixed.map),map_beg(invalid.map)]
`;

function commandsBetween(before: Record<string, string>, after: Record<string, string>): string[] {
  const files = (maps: object) => new Map(Object.entries({ 'haproxy.cfg': CONFIG, ...maps }));
  const { reload, commands } = planBetween(files(before), files(after));
  expect(reload).toBeUndefined();
  return commands.map((command) => formatCommand(command, '1'));
}

type Maps = Record<string, Map<string, string>>;

/** The lookups that the configuration declares: the site, then its exact path, longest prefix and default. */
function route({ 'hosts.map': hosts, 'paths.map': paths }: Maps, host: string, path: string): string | undefined {
  const site = hosts?.get(host) ?? hosts?.get(host.replace(/^[^.]+/, '*')) ?? '*';
  const prefixes = [...(paths?.keys() ?? [])].filter((key) => `${site}${path}/`.startsWith(key));
  const keys = [`=${site}${path}`, ...prefixes.sort((a, b) => b.length - a.length), `=${site}`];
  return keys.map((key) => paths?.get(key)).find((backend) => backend !== undefined);
}

test('after each command, a request takes either its old route or its new one', async () => {
  const rule = fc.tuple(
    fc.constantFrom('a.w', '*.w', '*'),
    fc.constantFrom('=S', 'S/', '=S/a', 'S/a/', 'S/a/b/', '=S/a/b'),
    fc.nat(99),
  );
  const maps = fc.array(rule, { maxLength: 6 }).map((rules): Maps => ({
    'hosts.map': new Map(rules.filter(([site]) => site !== '*').map(([site]) => [site, site])),
    'paths.map': new Map(rules.map(([site, key, backend]) => [key.replace('S', site), `b${backend}`])),
  }));
  const texts = (all: Maps) =>
    Object.fromEntries(
      Object.entries(all).map(([name, map]) => [name, [...map].map((entry) => `${entry.join(' ')}\n`).join('')]),
    );
  const requests = ['a.w', 'b.w', 'c'].flatMap((host) =>
    ['/', '/a', '/a/b', '/a/c'].map((path) => [host, path] as const),
  );
  const property = fc.property(maps, maps, (before, after) => {
    const live = structuredClone(before);
    for (const command of commandsBetween(texts(before), texts(after))) {
      const [verb, , name = '', key = '', value = ''] = command.split(' ');
      if (verb === 'del') live[name]?.delete(key);
      else live[name]?.set(key, value);
      const strays = requests.filter(
        (one) => ![route(before, ...one), route(after, ...one)].includes(route(live, ...one)),
      );
      expect(strays).toEqual([]);
    }
    expect(requests.map((one) => route(live, ...one))).toEqual(requests.map((one) => route(after, ...one)));
  });
  await fc.assert(property, { seed: 1, numRuns: 500 });
});

test.each([
  [
    'the index below the last pattern',
    'mixed.map',
    '^a 1\n^ 0\n@x 1\n',
    '^a 1\n^ 0\n@long 2\n=a 2\n',
    ['add', 'add', 'del'],
  ],
  ['a pattern', 'mixed.map', '^a 1\n^ 0\n', '^b 1\n^a 1\n^ 0\n', ['prepare', 'add', 'commit']],
  ['an invalid declaration', 'invalid.map', '', 'a 1\nb 1\n', ['prepare', 'add', 'commit']],
  [
    'a key that is repeated elsewhere',
    'paths.map',
    ' a 1\nb 1\nc 1\na 2\n',
    ' a 1\nb 1\nc 1\n',
    ['prepare', 'add', 'commit'],
  ],
  ['a key that is a value elsewhere', 'hosts.map', 'b a\nc c\na a\n', 'b a\nc c\n', ['del']],
])('changes %s', (_title, name, before, after, verbs) => {
  expect(commandsBetween({ [name]: before }, { [name]: after }).map((line) => line.split(' ')[0])).toEqual(verbs);
});
