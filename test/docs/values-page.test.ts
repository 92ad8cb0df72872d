import { expect, it } from '@jest/globals';
import * as z from 'zod';
import { VALUES_PAGE, valuesPage, valuesTable } from '../../scripts/generate/values-page.js';
import { read } from './pages.js';

it(`${VALUES_PAGE} is up to date, and every value has a description (npm run manifests)`, () => {
  expect(read(VALUES_PAGE)).toBe(valuesPage());
});

it('names a value without a description', () => {
  const schema = z.object({ service: z.object({ type: z.string().describe('The type.'), port: z.int() }) });
  expect(() => valuesTable(schema, {})).toThrow('the value service.port has no description');
});

it('writes a described mapping as one row, unless values.yaml has it', () => {
  const schema = z.object({ ports: z.object({ http: z.int() }).describe('a | b') });
  const rows = (defaults: object): string[] => valuesTable(schema, defaults).split('\n').slice(2);
  expect(rows({})).toEqual(['| `ports` | a \\| b |']);
  expect(rows({ ports: { http: 80 } })).toEqual([]);
});
