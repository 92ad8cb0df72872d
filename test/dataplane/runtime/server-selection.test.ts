import { formatCommand } from '../../../src/dataplane/runtime/command.js';
import { initialState } from '../../../src/dataplane/runtime/live-state.js';
import { planUpdate } from '../../../src/dataplane/runtime/plan-update.js';

const FROM_MAP = 'use-server %[path,map(servers.map)]';
const FROM_VARIABLE = 'use-server %[var(txn.server)]';
const READ_IN_FRONTEND = 'http-request set-var(txn.server) path,map(servers.map)';
const NEIGHBOUR = 'backend neighbour';

interface Version {
  readonly servers: readonly number[];
  readonly map: string;
  /** Lines after the backend. */
  readonly more?: string;
  readonly routes?: string;
}

/** The commands for each version after the first, which is loaded. Commands that add servers are left out. */
function commandsFor(rule: string, frontend: string, ...versions: readonly Version[]): string[][] {
  const outputs = versions.map(({ servers, map, more = '', routes = '/ web' }) => {
    const lines = servers.map((number) => `server s${number} 10.0.0.${number}:80`);
    const config = [
      'frontend main',
      frontend,
      'use_backend %[path,map(routes.map)]',
      'backend web',
      rule,
      ...lines,
      more,
    ];
    return new Map(Object.entries({ 'haproxy.cfg': config.join('\n'), 'servers.map': map, 'routes.map': routes }));
  });
  let state = initialState((name) => outputs[0]?.get(name));
  return outputs.slice(1).map((output, at) => {
    const changes = [...output]
      .filter(([name, text]) => outputs[at]?.get(name) !== text)
      .map(([name, text]) => ({ name, text }));
    const plan = planUpdate(state, changes, (name) => output.get(name));
    state = plan.state;
    return plan.commands.filter(({ verb }) => verb !== 'add server').map((command) => formatCommand(command, '1'));
  });
}

const TWO: Version = { servers: [1, 2], map: 'a s1\nb s2' };
const ONE: Version = { servers: [1], map: 'a s1' };

describe('while a reload is pending', () => {
  test('a map that only current backends read changes with their servers, and routes wait', () => {
    expect(commandsFor(FROM_MAP, '', TWO, { ...ONE, more: NEIGHBOUR, routes: '/ neighbour' })).toEqual([
      ['del map servers.map b', 'disable server web/s2'],
    ]);
  });

  test.each([
    ['a frontend reads', FROM_VARIABLE, READ_IN_FRONTEND, NEIGHBOUR],
    ['a changed backend reads', FROM_MAP, '', 'timeout server 1s'],
  ])('a server stays for as long as it is in a map that %s', (_, rule, frontend, more) => {
    const replaced = { servers: [3], map: 'a s3\nnew s3', more };
    expect(commandsFor(rule, frontend, TWO, replaced, replaced, { ...replaced, map: 'a s3\nb s3' })).toEqual([
      ['enable server web/s3', 'set map servers.map a s3', 'disable server web/s1'],
      [],
      ['set map servers.map b s3', 'disable server web/s2'],
    ]);
  });

  test('a retained server is disabled if the reload is no longer needed, unless it has returned', () => {
    const pending = { ...ONE, more: NEIGHBOUR };
    const commands = (last: Version) => commandsFor(FROM_VARIABLE, READ_IN_FRONTEND, TWO, pending, last);
    expect(commands(ONE)).toEqual([[], ['del map servers.map b', 'disable server web/s2']]);
    expect(commands(TWO)).toEqual([[], ['enable server web/s2']]);
  });

  test('no entry moves to a server that could not be added', () => {
    expect(commandsFor(FROM_MAP, '', ONE, { servers: [], map: 'a s9', more: 'server s9 name.test:80' })).toEqual([[]]);
  });

  test('a server that a rule names stays', () => {
    expect(commandsFor('use-server s2 if TRUE', '', TWO, { ...TWO, servers: [], more: NEIGHBOUR })).toEqual([
      ['disable server web/s1'],
    ]);
  });

  test('a name in a map that selects no server of the backend does not keep one', () => {
    const versions = [TWO, { ...ONE, more: NEIGHBOUR }].map((version) => ({ ...version, routes: '/ s2' }));
    for (const rule of ['', FROM_MAP]) expect(commandsFor(rule, '', ...versions)[0]).toContain('disable server web/s2');
  });
});
