import * as fc from 'fast-check';
import { parseCrtList, planCrtList } from '../../../src/dataplane/runtime/crt-list.js';
import { splitSections } from '../../../src/dataplane/runtime/sections.js';

/** A text, and the same text with some characters or lines replaced. */
function edits(lines: readonly string[]): fc.Arbitrary<[string, string]> {
  const text = fc.array(fc.constantFrom(...lines, '', '# note'), { maxLength: 5 }).map((some) => some.join('\n'));
  const joint = fc.constantFrom('\n', '\n', '');
  return fc
    .tuple(text, text, text, text, joint)
    .map(([head, old, now, tail, by]) => [[head, old, tail].join('\n'), [head, now, tail].join(by)]);
}

test('splitting only the changed part of a configuration gives the same sections', async () => {
  const lines = [
    'defaults',
    'defaults p',
    'backend a from p',
    'backend ab',
    '"backend" q',
    ' backend c from p',
    ' server s :1',
    'retries 1',
  ];
  const property = fc.property(edits(lines), ([before, after]) => {
    expect(splitSections(after, splitSections(before))).toEqual(splitSections(after));
  });
  await fc.assert(property, { seed: 1, numRuns: 1000 });
});

test('parsing only the changed part of a crt-list gives the same entries', async () => {
  const texts = ({ entries }: ReturnType<typeof parseCrtList>) => entries.map(({ text }) => text);
  const property = fc.property(edits(['a.pem a', 'a.pem ab', ' b.pem [alpn h2] b', 'c.pem']), ([before, after]) => {
    fc.pre(!/\S.*#/.test(after));
    expect(texts(planCrtList('list', parseCrtList(before), after).list)).toEqual(texts(parseCrtList(after)));
  });
  await fc.assert(property, { seed: 1, numRuns: 1000 });
});
