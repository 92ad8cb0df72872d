import { readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { REASONS_PAGE, reasonsPage, REJECTIONS, WARNINGS_BY_TOPIC } from '../../scripts/generate/reasons-page.js';
import { deniedReasons, indirectRejections, unjudgedReasons, warningReasons } from './source-reasons.js';

it('docs/reference/reasons.md is up to date (npm run manifests)', () => {
  expect(readFileSync(REASONS_PAGE, 'utf8')).toBe(reasonsPage());
});

it('warnings.yaml has each reason of the source once, and no other (a name that is none goes in OTHER_NAMES)', () => {
  const listed = Object.values(WARNINGS_BY_TOPIC).flatMap((reasons) => Object.keys(reasons));
  expect(listed.sort()).toEqual(warningReasons());
});

it('rejections.yaml has each code of the source, and no other', () => {
  expect(Object.keys(REJECTIONS.denied).sort()).toEqual(deniedReasons());
  expect(Object.keys(REJECTIONS.unjudged).sort()).toEqual(unjudgedReasons());
});

it('has no helper for rejections that source-reasons.ts does not follow', () => {
  // In onUnrenderable, in #shed, and twice for a checker's failure.
  expect(indirectRejections()).toEqual(['denied', 'unjudged', 'unjudged', 'unjudged']);
});
