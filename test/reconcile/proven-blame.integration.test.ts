// Faults that a real checker reports on the line of another object.
import * as fc from 'fast-check';

import { findProgram } from '../../src/check/program/find-program.js';
import { closeAtEnd } from '../support/cleanup.js';
import { makeScratch } from '../support/scratch.js';
import { haproxyConfig, nginxConfig, nginxServer, openSites, siteOf } from './real-programs.js';

const withNginx = findProgram('nginx', process.env['PATH']).kind === 'found' ? describe : describe.skip;

const TEAMS = ['blog', 'chat', 'mail', 'shop', 'wiki'];
const tokenOf = (team) => `t0ken${team}`;

/** `valid` has the team's token on each line that a fault of another team can lead to. */
const NGINX = {
  config: nginxConfig(),
  valid: (team) => [
    `upstream ${team} { server unix:${tokenOf(team)}; }`,
    ...nginxServer(team, `add_header X-Key "${tokenOf(team)}";`),
  ],
  faults: {
    'an open block': () => ['server {', 'listen unix:check.sock;'],
    'a second end of a block': () => ['}'],
    'an open quote': () => ['add_header X-Team "open;'],
    'a missing semicolon': () => ['gzip on'],
    'a duplicate name': (victim) => [`upstream ${victim} { server unix:other; }`],
  },
};

const HAPROXY = {
  config: haproxyConfig(),
  valid: (team) => [
    // It continues the section before it.
    `  http-request set-header X-Key ${tokenOf(team)}`,
    `backend ${team} # ${tokenOf(team)}`,
    `  http-request set-header X-Other-Key "${tokenOf(team)}"`,
  ],
  faults: {
    'an open condition': () => ['.if 1'],
    'an open quote': () => ['  http-request set-header X-Team "open'],
    'a section that takes the next lines': () => ['userlist stray'],
    'a duplicate name': (victim) => [`backend ${victim}`],
  },
};

const history = fc.record({
  order: fc.shuffledSubarray(TEAMS, { minLength: TEAMS.length }),
  isUpdate: fc.boolean(),
  /** The number of valid teams that change together with the culprit. */
  bystanders: fc.integer({ min: 0, max: 4 }),
  repair: fc.constantFrom('edit', 'delete'),
});

function describeFaults({ config, valid, faults }) {
  async function run(fault, start, { order: [culprit, ...teams], isUpdate, bystanders, repair }) {
    const others = [...teams, 'zoo'];
    const hasOthersText = new RegExp(others.map(tokenOf).join('|'));
    const innocent = others.map((team) => siteOf(team, valid(team)));
    const good = siteOf(culprit, valid(culprit), 2021);
    const bad = siteOf(culprit, [...valid(culprit), ...fault(teams[0])], 2021);
    const scratch = makeScratch();
    closeAtEnd(() => scratch.remove());
    const output = scratch.folder('out');

    const before = isUpdate ? [good] : [];
    let sites = await openSites(config, [...innocent, ...(start === 'cold' ? [bad] : before)], output);
    if (start === 'warm') {
      const { allowed, message, warnings } = await sites.review(bad);
      expect([allowed, message]).toEqual([false, expect.stringMatching(`^sites ${culprit}/web: (?!breaks)`)]);
      expect([message, ...warnings].join('\n')).not.toMatch(hasOthersText);
      const edited = (team) => valid(team).map((line) => line.replace(tokenOf(team), '$&2'));
      await sites.world.store(bad, ...teams.slice(0, bystanders).map((team) => siteOf(team, edited(team))));
    }

    const expectOnlyCulprit = async () => {
      expect([sites.held(), sites.reported()]).toEqual([[culprit], [`sites ${culprit}/web`]]);
      expect(JSON.stringify(sites.world.runtime.coordinator.quarantined)).not.toMatch(hasOthersText);
      for (const team of others) expect(await sites.served()).toContain(tokenOf(team));
    };
    await expectOnlyCulprit();
    await sites.close();
    sites = await openSites(config, [...innocent, bad], output);
    await expectOnlyCulprit();

    await sites.world.store(repair === 'edit' ? good : siteOf(culprit));
    expect(sites.held()).toEqual([]);
    expect((await sites.served()).includes(tokenOf(culprit))).toBe(repair === 'edit');
    await sites.close();
  }

  describe.each(['warm', 'cold'])('%s', (start) => {
    it.each(Object.keys(faults))(
      'leaves out only the writer of %s',
      async (name) => {
        const property = fc.asyncProperty(history, (steps) => run(faults[name], start, steps));
        await fc.assert(property, { numRuns: Number(process.env['BLAME_RUNS'] ?? 3), endOnFailure: true });
      },
      300_000,
    );
  });

  it.each([
    ['blog', 'shop'],
    ['shop', 'blog'],
  ])('serves the newcomer %s as soon as %s gives up the name', async (newcomer, holder) => {
    const lines = faults['a duplicate name']('shared');
    const sites = await openSites(config, [siteOf(holder, lines)]);
    await sites.world.store(siteOf(newcomer, lines, 2021));
    expect(sites.held()).toEqual([newcomer]);
    await sites.world.store(siteOf(holder));
    expect([sites.held(), await sites.served()]).toEqual([[], expect.stringContaining('shared')]);
  });

  it('blames an older object that takes the name of a newer one', async () => {
    const sites = await openSites(config, [siteOf('blog', valid('blog')), siteOf('shop', valid('shop'), 2021)]);
    await sites.world.store(siteOf('blog', faults['a duplicate name']('shop')));
    expect(sites.reported()).toEqual(['sites blog/web']);
  });

  it('needs one check for one bad value, and in a cycle a second one unless the checker is HAProxy', async () => {
    const sites = await openSites(
      config,
      TEAMS.map((team) => siteOf(team, valid(team))),
    );
    const withValue = (value) => siteOf('mail', [...valid('mail'), `${value};`]);
    sites.checks.length = 0;
    await sites.review(withValue('frobnicate'));
    await sites.world.store(withValue('twiddle'));
    // The last one is that of the output without the change.
    const confirmation = config.check.command[0] === 'nginx' ? ['reconcile alone'] : [];
    expect(sites.checks).toEqual([
      'admission configured',
      'reconcile configured',
      ...confirmation,
      'reconcile configured',
    ]);
    expect(sites.reasons()).toMatch(/^spec\.lines\[\d\]: .*twiddle/);
  });
}

describe('HAProxy', () => {
  describeFaults(HAPROXY);

  const user = siteOf('shop', ['frontend shop', '  bind 127.0.0.1:8081', '  default_backend shared']);

  it('blames an edit that removes what an unchanged line refers to', async () => {
    const sites = await openSites(HAPROXY.config, [siteOf('blog', ['backend shared']), user]);
    await sites.world.store(siteOf('blog', ['backend renamed']));
    expect(sites.reported()).toEqual(['sites blog/web']);
  });

  it('does not serve a deleted object to keep such a line, and serves the line when it can again', async () => {
    const sites = await openSites(HAPROXY.config, [siteOf('blog', ['backend shared']), user]);
    await sites.world.store(siteOf('blog'), siteOf('mail', ['backend mail']));
    expect([sites.reported(), await sites.served()]).toEqual([
      ['sites shop/web'],
      expect.not.stringContaining('shared'),
    ]);
    await sites.world.store(siteOf('wiki', ['backend shared']));
    expect(sites.held()).toEqual([]);
  });
});

withNginx('NGINX', () => {
  describeFaults(NGINX);

  it('finds several culprits at a cold start', async () => {
    const faults = { blog: ['server {'], mail: ['frobnicate;'], shop: ['gzip on'] };
    const objects = TEAMS.map((team) => siteOf(team, [...NGINX.valid(team), ...(faults[team] ?? [])]));
    expect((await openSites(NGINX.config, objects)).held()).toEqual(Object.keys(faults));
  });

  it('serves an object when another namespace defines what it lacked', async () => {
    const sites = await openSites(NGINX.config, [siteOf('shop', nginxServer('shop', 'add_header X-Tier $tier;'))]);
    expect(sites.held()).toEqual(['shop']);
    await sites.world.store(siteOf('blog', ['map $host $tier { default gold; }']));
    expect(sites.held()).toEqual([]);
  });

  describe('with independent objects', () => {
    const open = () =>
      openSites(
        nginxConfig('independent'),
        TEAMS.map((team) => siteOf(team, NGINX.valid(team))),
      );

    it('denies a fault with one check of the object', async () => {
      const sites = await open();
      const badValue = await sites.review(siteOf('mail', ['gzip on;', 'gzip_comp_level high;']));
      expect(badValue).toMatchObject({
        checkerRuns: 1,
        message: expect.stringContaining('spec.lines[1]: "gzip_comp_level"'),
      });
      const openBlock = await sites.review(siteOf('mail', ['server {']));
      expect(openBlock).toMatchObject({ checkerRuns: 1, message: expect.stringContaining('unexpected end of file') });
    });

    it('leaves a conflict to the audit, which blames the newcomer until the conflict ends', async () => {
      const sites = await open();
      const newcomer = siteOf('api', NGINX.faults['a duplicate name']('shop'), 2021);
      expect((await sites.review(newcomer)).allowed).toBe(true);
      await sites.world.store(newcomer);
      await sites.world.runtime.audit.run();
      await sites.world.runtime.coordinator.settled();
      expect(sites.reported()).toEqual(['sites api/web']);
      await sites.world.store(siteOf('shop'));
      expect(sites.held()).toEqual([]);
    });
  });
});
