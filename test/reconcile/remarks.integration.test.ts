// A checker that prints harmless remarks in the same form as its errors, as named-checkzone does.
import { expect, it } from '@jest/globals';
import { openSites, siteOf, sitesConfig } from './real-programs.js';

const WRAPPED = 'while loading a module: '.repeat(40);
const PROGRAM = `
  /odd/ { print FILENAME ":" FNR ": ignoring unusual data" }
  /wrong/ { print FILENAME ":" FNR ": bad dotted quad"; failed = 1 }
  /deep/ { print FILENAME ":" FNR ": ${WRAPPED}no such directive"; failed = 1 }
  END { exit failed }`;
const config = sitesConfig('zone.db', 'SITES\n', { command: ['awk', PROGRAM, '{dir}/zone.db'] });

it('serves an object with a remark that is stored together with a bad one', async () => {
  const sites = await openSites(config, [siteOf('wiki', ['fine'])]);
  await sites.world.store(siteOf('bank', ['odd']), siteOf('blog', ['wrong']));
  expect(sites.reported()).toEqual(['sites blog/web']);
  expect(sites.reasons()).toContain('bad dotted quad');
  expect(await sites.served()).toContain('odd');
});

it('gives the error as the cause, and not the remark about another team', async () => {
  const sites = await openSites(config, [siteOf('bank', ['fine', 'odd'])]);
  const { message } = await sites.review(siteOf('blog', ['fine', 'wrong']));
  expect(message).toMatch(/^sites blog\/web: spec\.lines\[1\]: bad dotted quad\n/);
  expect(message).toContain("at:     zone.db, line 2 of this object's text");
  expect(message).not.toContain('ignoring');
});

it('gives the error after a remark about the same object', async () => {
  const sites = await openSites(config, [siteOf('bank', ['fine'])]);
  const { message } = await sites.review(siteOf('blog', ['odd', 'wrong']));
  expect(message).toContain('ignoring unusual data; bad dotted quad');
});

it('keeps the end of a long message', async () => {
  const sites = await openSites(config, [siteOf('bank', ['fine'])]);
  const { message } = await sites.review(siteOf('blog', ['deep']));
  expect(message).toMatch(/while loading a module: .* … .*no such directive\n/);
});
