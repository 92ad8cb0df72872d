import { initialState } from '../../../src/dataplane/runtime/live-state.js';
import { planBetween, planUpdate } from '../../../src/dataplane/runtime/plan-update.js';

const CA = '-----BEGIN CERTIFICATE-----\nfirst\n';
const DENY = 'http-request deny if { src 10.9.0.0/16 }';

/** Two hosts with a backend each. The Pods of `generation` 2 replace those of 1. */
function output(generation, { frontend = '', profile = '', web = '', more = '', bind = '', ...files } = {}) {
  const config = `defaults base
  mode http
frontend main
  bind :443 ssl crt-list list name public ${bind}
  http-request deny if { src,map_ip(blocked.map) -m found }
  http-request set-var(txn.limit) var(txn.backend),map(limits.map)
  ${frontend}
  use_backend %[base,map_beg(paths.map)]
defaults own from base
  ${profile}
backend web from own
  ${web}
  server web${generation} 10.0.1.${generation}:80
backend other from base
  server other${generation} 10.0.2.${generation}:80
${more}`;
  return new Map(
    Object.entries({
      'haproxy.cfg': config,
      'paths.map': 'web.test/ web\nother.test/ other\n',
      'blocked.map': '',
      'limits.map': 'web 1\nother 1\n',
      list: 'a.pem other.test\na.pem [verify required ca-file ca.pem] web.test\n',
      'ca.pem': CA,
      ...files,
    }),
  );
}

const subjects = ({ commands }, verb) => commands.filter((one) => one.verb === verb).map(({ subject }) => subject);
const paths = (lines) => ({ 'paths.map': `${lines}\nother.test/ other\n` });
const WAITING = 'defaults unrelated\n';
const guarded = (address = '10.0.3.1') => `backend admin from base\n${DENY}\nserver s ${address}:80\n`;
const users = (hash) => ({ web: 'http-request auth unless { http_auth(staff) }', more: `userlist staff\n${hash}\n` });
/** `web` serves an Ingress, and `other` a Gateway's route with the same host. */
const SHARED_HOST = { 'paths.map': 'web.test/ web\n=web.test@edge/ 1|other\n', 'blocked.map': 'web.test web.test\n' };
const block = (line) => `# begin access-neutral\n${line}\n# end access-neutral`;

test.each([
  ['a rule of the backend', {}, { web: DENY }, ['other']],
  ['a rule of its profile', {}, { profile: DENY }, ['other']],
  ['an unknown line', {}, { web: 'option future' }, ['other']],
  ['a condition around a rule', { web: `.if 0\n${DENY}\n.endif` }, { web: `.if 1\n${DENY}\n.endif` }, ['other']],
  ['a rule beside a neutral block', { web: block(DENY) }, { web: `${block(DENY)}\n${DENY}` }, ['other']],
  ['a pattern file', { profile: 'http-request deny if { src -f x.acl }', 'x.acl': '' }, { 'x.acl': '::1' }, ['other']],
  ['a map of a rule', { web: 'http-request deny if { src,map(x.map) 1 }', 'x.map': '' }, { 'x.map': 'a 1' }, ['other']],
  ['a userlist', users('user a password 1'), users('user a password 2'), ['other']],
  ["the backend's entry in a frontend's map", {}, { 'limits.map': 'web 0\nother 1\n' }, ['other']],
  ['the CA of its host', {}, { 'ca.pem': `${CA}second\n` }, ['other']],
  ['a crt-list option', {}, { list: 'a.pem other.test\na.pem [verify required ca-file b.pem] web.test\n' }, ['other']],
  [
    'the verification of a host below its wildcard',
    { ...paths('*.w.test/ web'), list: 'a.pem [verify required ca-file ca.pem] *.w.test\n' },
    { list: 'a.pem [verify required ca-file ca.pem] *.w.test\na.pem a.w.test\n' },
    ['other'],
  ],
  ['the removal of a host that a Gateway has too', SHARED_HOST, { 'blocked.map': '' }, ['other']],
  ['the CA of a host that a Gateway has too', SHARED_HOST, { 'ca.pem': `${CA}second\n` }, ['other']],
  [
    'the removal of a listener',
    { ...SHARED_HOST, 'blocked.map': '@public edge|443\n' },
    { 'blocked.map': '' },
    ['web'],
  ],
  ['a narrower path', {}, paths('web.test/public/ web'), ['other']],
  ['a path that moves', {}, { ...paths('web.test/ admin'), more: guarded() }, ['other']],
  ['a restricted path below', {}, { ...paths('web.test/ web\nweb.test/admin/ admin'), more: guarded() }, ['other']],
  ['a host with its Pods', {}, { ...paths('web.test/ web\nnew.test/ admin'), more: guarded('10.0.1.2') }, ['other']],
  [
    'a rule of a frontend with one backend',
    { more: 'frontend own from base\ndefault_backend web\n' },
    { more: `frontend own from base\n${DENY}\ndefault_backend web\n` },
    ['other'],
  ],
  ['a rule of a frontend', {}, { frontend: DENY }, []],
  ["a map of a frontend's rule", {}, { 'blocked.map': '10.9.0.1 1\n' }, []],
  ['the verification of a bind line', {}, { bind: 'verify required ca-file ca.pem' }, []],
  ['a timeout', { web: DENY }, { web: `${DENY}\ntimeout server 1s`, profile: 'balance leastconn' }, ['web', 'other']],
  ['a response header', {}, { web: 'http-response set-header a b' }, ['web', 'other']],
  ['the removal of all rules', { web: DENY }, { web: '' }, ['web', 'other']],
  ['a neutral block in a frontend', {}, { frontend: block(DENY) }, ['web', 'other']],
  ['a neutral block in a profile', { web: DENY }, { web: DENY, profile: block(DENY) }, ['web', 'other']],
  ['a host with other Pods', {}, { ...paths('web.test/ web\nnew.test/ admin'), more: guarded() }, ['web', 'other']],
  ['an open path below', {}, paths('web.test/ web\nweb.test/docs/ other'), ['web', 'other']],
  [
    'a restricted path beside',
    paths('web.test/shop/ web'),
    { ...paths('web.test/shop/ web\nweb.test/admin/ admin'), more: guarded() },
    ['web', 'other'],
  ],
])('while %s waits for the reload', (_, before, change, flowing) => {
  const after = { ...before, ...change };
  const plan = planBetween(output(1, before), output(2, { ...after, more: (after.more ?? '') + WAITING }));
  expect(plan.reload).toBeDefined();
  expect(subjects(plan, 'enable server')).toEqual(flowing.map((name) => `${name}/${name}2`));
  expect(subjects(plan, 'disable server').sort()).toEqual(['other/other1', 'web/web1']);
});

test.each([
  ['gets another address', 'server slot 10.0.9.1:80', 'server slot 10.0.9.2:80'],
  ['is enabled', 'server slot 10.0.9.1:80 disabled', 'server slot 10.0.9.1:80'],
  ['gets a weight', 'server slot 10.0.9.1:80 weight 0', 'server slot 10.0.9.1:80 weight 1'],
])('a slot that %s takes no requests', (_, before, after) => {
  const { commands } = planBetween(output(1, { web: before }), output(1, { web: `${DENY}\n${after}` }));
  expect(commands).toEqual([{ verb: 'disable server', subject: 'web/slot' }]);
});

test('a held backend keeps a terminating Pod for as long as it serves', () => {
  const versions = [output(1), output(2, { web: `${DENY}\n# draining 10.0.1.1:80` }), output(2, { web: DENY })];
  let state = initialState((name) => versions[0].get(name));
  const commands = versions.slice(1).map((files) => {
    const plan = planUpdate(state, [{ name: 'haproxy.cfg', text: files.get('haproxy.cfg') }], () => undefined);
    state = plan.state;
    return plan.commands.filter(({ subject }) => subject.startsWith('web/'));
  });
  expect(commands).toEqual([[], [{ verb: 'disable server', subject: 'web/web1' }]]);
});

test('a removed server does not return, and all servers follow when the rule is taken back', () => {
  const versions = [output(1), output(2), output(1, { web: DENY }), output(1, { web: DENY }), output(1)];
  let state = initialState((name) => versions[0].get(name));
  const enabled = versions.slice(1).map((files) => {
    const plan = planUpdate(state, [{ name: 'haproxy.cfg', text: files.get('haproxy.cfg') }], () => undefined);
    state = plan.state;
    return subjects(plan, 'enable server');
  });
  expect(enabled).toEqual([['web/web2', 'other/other2'], ['other/other1'], [], ['web/web1']]);
});

test('without a reload, a new server follows the route that protects it', () => {
  const more = guarded();
  const plan = planBetween(output(1, { more }), output(2, { more, ...paths('web.test/ web\nweb.test/admin/ admin') }));
  expect(plan.reload).toBeUndefined();
  expect(plan.commands.filter(({ verb }) => /^(enable|add map)/.test(verb)).map(({ subject }) => subject)).toEqual([
    'other/other2',
    'paths.map',
    'web/web2',
  ]);
});

describe('a crt-list', () => {
  const VERIFIED = '[verify required ca-file ca.pem]';
  const reasonOf = (before, after) => {
    const files = (list) => output(1, { list: `a.pem default.test\n${list}\n`, 'b.pem': 'PRIVATE KEY-----' });
    return planBetween(files(before), files(after)).reload?.message;
  };

  test.each([
    ['names another CA', `a.pem ${VERIFIED} a.w.test`, 'a.pem [verify required ca-file b.pem] a.w.test'],
    ['adds a CRL', `a.pem ${VERIFIED} a.w.test`, 'a.pem [verify required ca-file ca.pem crl-file c.pem] a.w.test'],
    ['starts to verify', 'a.pem a.w.test', `a.pem ${VERIFIED} a.w.test`],
    ['drops a host, which could return with another CA', `a.pem ${VERIFIED} a.w.test`, ''],
    ['takes a host from a wildcard', 'a.pem *.w.test', `a.pem *.w.test\na.pem ${VERIFIED} a.w.test`],
  ])('reloads if it %s', (_, before, after) => {
    expect(reasonOf(before, after)).toBe('the client verification of a.w.test changed');
  });

  test.each([
    ['changes the certificate of a verifying host', `a.pem ${VERIFIED} a.w.test`, `b.pem ${VERIFIED} a.w.test`],
    ['adds a verifying host', '', `a.pem ${VERIFIED} a.w.test`],
  ])('is updated if it %s', (_, before, after) => {
    expect(reasonOf(before, after)).toBeUndefined();
  });
});

test("the error pages of a held backend's object are held", () => {
  const files = (generation, rule) => {
    const names = ['shop_web_app_80', 'shop_web:errors', 'shop_other:errors'];
    const sections = names.map(
      (name, at) =>
        `backend ${name} from base\n${at === 0 ? rule : ''}\nserver s${generation} 10.1.${at}.${generation}:80\n`,
    );
    return output(1, { more: sections.join('') });
  };
  expect(subjects(planBetween(files(1, ''), files(2, DENY), '3.4'), 'add server')).toEqual(['shop_other:errors/s2']);
});
