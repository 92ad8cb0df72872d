import { initialState } from '../../../src/dataplane/runtime/live-state.js';
import { planUpdate } from '../../../src/dataplane/runtime/plan-update.js';

const LAST_RESORT = 'server last-resort_a 10.96.0.1:80 backup';
const SERVERS = `server s1 10.0.0.1:80\n${LAST_RESORT}`;
const DENY = 'http-request deny';

function config({ frontend = '', profile = '', servers = SERVERS, balance = 'roundrobin' }) {
  return `frontend main
  ${frontend}
  default_backend web
defaults rules
  balance ${balance}
  ${profile}
backend web from rules
${servers}
defaults open
backend other from open
${SERVERS}
`;
}

/** The commands for each version after the first. */
function commandsFor(...versions) {
  const [first, ...later] = versions.map(config);
  let state = initialState(() => first);
  return later.map((text) => {
    const plan = planUpdate(state, [{ name: 'haproxy.cfg', text }], () => undefined);
    state = plan.state;
    return plan.commands.map(({ verb, subject }) => `${verb} ${subject}`);
  });
}

test.each([
  ['a frontend', { frontend: DENY }, {}],
  ['a profile', { profile: DENY }, {}],
  ['a profile with static-rr', { profile: DENY }, { balance: 'static-rr' }],
])('a new rule in %s disables the last resort once, until it is undone', (_, rule, base) => {
  expect(commandsFor(base, { ...base, ...rule }, { ...base, ...rule }, base)).toEqual([
    ['disable server web/last-resort_a'],
    [],
    ['enable server web/last-resort_a'],
  ]);
});

test('it is disabled before the endpoints, also if those need a reload', () => {
  const replaced = { profile: DENY, servers: `server s2 10.0.0.2:80\n${LAST_RESORT}` };
  expect(commandsFor({}, replaced)).toEqual([['disable server web/last-resort_a', 'disable server web/s1']]);
  const fixed = { balance: 'static-rr' };
  expect(commandsFor(fixed, { ...fixed, ...replaced })).toEqual([['disable server web/last-resort_a']]);
});

test('one that was removed while its backend was held stays disabled', () => {
  expect(commandsFor({}, { profile: DENY }, { profile: DENY, servers: '' }, { servers: '' }).at(-1)).toEqual([]);
});

test('a reload for something other than a rule leaves it enabled', () => {
  expect(commandsFor({}, { profile: 'timeout server 1s\ndefault-server maxconn 5' })).toEqual([[]]);
});
