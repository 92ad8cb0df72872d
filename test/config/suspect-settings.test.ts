import { expect, it } from '@jest/globals';
import type { RenderConfig } from '../../src/config/render-config.js';
import { withSuspectSettings } from '../../src/config/settings/suspect-settings.js';

const configOf = (extraContext: object) => ({ extraContext }) as RenderConfig;
const WORKING = configOf({ grants: { a: ['shop'], b: ['blog'] }, lua: true });

it.each([
  [{ grants: { a: ['shop'] }, lua: true }, 'lost', 'lost (removed: extraContext.grants.b)'],
  [{ lua: true }, 'lost', 'lost (removed: extraContext.grants.a, extraContext.grants.b)'],
  [
    { grants: { a: ['shop'], c: ['blog'] }, lua: true },
    'lost\ndetail',
    'lost (changed: extraContext.grants.c; removed: extraContext.grants.b)\ndetail',
  ],
  [{ grants: { a: ['bad'] }, lua: true }, "no 'bad'", "no 'bad' (see extraContext.grants.a)"],
  [WORKING.extraContext, 'lost', 'lost'],
])('names the suspects in %j', (settings, message, expected) => {
  expect(withSuspectSettings(message, configOf(settings), WORKING)).toBe(expected);
});
