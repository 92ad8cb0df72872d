import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it } from '@jest/globals';
import { renderConfig, site } from '../support/render-config.js';
import { openRooted } from '../support/runtime-world.js';
import { makeScratch } from '../support/scratch.js';
import { Held } from '../support/scripted-checker.js';
import { until } from '../support/until.js';

const DEBOUNCE_MS = 2_000;
let close;
afterEach(() => close());

async function open() {
  const scratch = makeScratch();
  const config = renderConfig();
  const published = [];
  const reload = () => {
    const current = join(scratch.path, 'current');
    published.push(readFileSync(join(current, readdirSync(current)[0]), 'utf8'));
    return Promise.resolve();
  };
  const world = await openRooted({
    config: { ...config, render: { ...config.render, debounceMs: DEBOUNCE_MS } },
    objects: [site('a', { line: 'first' })],
    output: scratch.path,
    reloader: { batchesReloads: true, reload },
  });
  close = () => world.close().finally(() => scratch.remove());
  return { ...world, published };
}

it('cancels the check of a first change when a burst follows, and publishes the burst once', async () => {
  const { runtime, reports, published } = await open();
  const held = new Held();
  runtime.checker.verdict = (request) => {
    const outcome = held.verdict(request);
    if (runtime.checker.runs === 2) runtime.coordinator.change([site('c', { line: 'third' })]);
    else held.end();
    return outcome;
  };
  runtime.coordinator.change([site('b', { line: 'second' })]);
  await until(() => published.length > 1);
  await runtime.coordinator.settled();
  expect(published).toEqual(['first\n', 'first\nsecond\nthird\n']);
  expect(reports.map(({ result }) => result)).toEqual(['published', 'cancelled', 'published']);
  expect(runtime.checker.texts.at(-1)).toBe(published.at(-1));
  expect(runtime.coordinator.problem).toBeUndefined();
});

it('publishes the change of a canceled cycle, although the change that canceled it alters no output', async () => {
  const { runtime, published } = await open();
  const { verdict } = runtime.checker;
  runtime.checker.verdict = (request) => {
    if (runtime.checker.runs === 2) runtime.coordinator.change([site('a', { line: 'first', other: 1 })]);
    return verdict(request);
  };
  runtime.coordinator.change([site('b', { line: 'second' })]);
  await until(() => published.length > 1);
  expect(published).toEqual(['first\n', 'first\nsecond\n']);
});
