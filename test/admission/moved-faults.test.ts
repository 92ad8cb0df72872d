import { afterAll, describe, expect, it } from '@jest/globals';
import { component, renderConfig, site } from '../support/render-config.js';
import { openRooted } from '../support/runtime-world.js';
import { ScriptedChecker } from '../support/scripted-checker.js';
import { post } from './posting.js';

const TEMPLATE = `<% item.spec.rules.forEach((rule, at) => {
  const field = 'spec.rules[' + at + ']';
  if (rule === 'fails') fail(field, 'is bad');
  if (rule === 'denies') event('Warning', 'Bad', field, { deny: { field, reason: 'is bad' } });
}); %>`;
const world = await openRooted({
  config: renderConfig({ components: [component('site', TEMPLATE)] }),
  checker: new ScriptedChecker(),
  objects: ['fails', 'denies'].map((name) => site(name, { rules: [name] })),
});
afterAll(() => world.close());

const edit = (name, rules) => post(world, name, { rules }, { operation: 'UPDATE', dryRun: true });

describe('an edit of an object with an old fault', () => {
  it.each(['fails', 'denies'])('may move a rule that %s', async (name) => {
    expect(await edit(name, ['fine', name])).toMatchObject({ allowed: true });
  });

  it('may not repeat the fault', async () => {
    expect(await edit('denies', ['denies', 'denies'])).toMatchObject({
      code: 400,
      message: expect.stringContaining('spec.rules[1]: is bad'),
    });
  });
});
