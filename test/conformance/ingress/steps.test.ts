import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { makeScratch } from '../../support/scratch.js';
import { readFeatures } from './features.js';
import type { Fixture, Response } from './fixture.js';
import { runSteps } from './steps.js';

const scratch = makeScratch('rg-features-');
afterAll(() => scratch.remove());

const body = JSON.stringify({ service: 'web', path: '/a', host: 'shop.test' });
const response: Response = { proto: 'HTTP/1.1', status: 200, headers: {}, body, verifiedHost: undefined };
const fixture = { send: () => Promise.resolve(response) } as unknown as Fixture;

it.each([
  ['the response status-code must be 404', '200 !== 404'],
  ['the response must be served by the "api" service', 'web'],
  ['the request path must be "b"', '/a'],
  ['the secure connection must verify the "shop.test" hostname', 'undefined'],
  [
    'the response headers must contain <key> with matching <value>\n| key | value |\n| Server | * |',
    'Server is missing',
  ],
  ['something else happens', 'undefined step'],
])('fails a scenario at %j', async (step, failure) => {
  const source = `Feature: f\nScenario: s\nWhen I send a "GET" request to "http://shop.test/a"\nThen ${step}\n`;
  writeFileSync(join(scratch.path, 'wrong.feature'), source);
  const steps = readFeatures(scratch.path)[0]?.scenarios[0]?.steps ?? [];
  expect(await runSteps(fixture, steps)).toContain(failure);
});
