import { describe, expect, it, jest } from '@jest/globals';
import { markStateless, parseOnce } from '../../src/template/modules/parse-once.js';

function parser(parse: (...inputs: unknown[]) => unknown = (...inputs) => ({ count: inputs.length })) {
  const counted = jest.fn(parse);
  markStateless(counted);
  return counted;
}

const DATA = Object.freeze({ auth: 'text' });

describe('parseOnce', () => {
  it('runs once for each list of inputs, and freezes the result', () => {
    const parse = parser();
    const lists = [[DATA], [DATA, 'a'], [DATA, 'b'], [Object.freeze({ ...DATA })], [undefined], [0], [-0], ['0']];
    const results = lists.map((inputs) => parseOnce(parse, ...inputs));
    for (const [index, inputs] of lists.entries()) expect(parseOnce(parse, ...inputs)).toBe(results[index]);
    expect(parse).toHaveBeenCalledTimes(lists.length);
    expect(results.every((result) => Object.isFrozen(result))).toBe(true);
  });

  it('remembers undefined, but no exception', () => {
    const parse = parser(() => undefined).mockImplementationOnce(() => JSON.parse('{'));
    expect(() => parseOnce(parse, DATA)).toThrow('JSON');
    expect([parseOnce(parse, DATA), parseOnce(parse, DATA)]).toEqual([undefined, undefined]);
    expect(parse).toHaveBeenCalledTimes(2);
  });

  it('keeps no state in a result', () => {
    const parse = parser(() => ({ seen: new Map(), next: () => 1 }));
    expect(parseOnce(parse, DATA)).toEqual({ seen: {} });
  });

  it.each([
    ['an object that is not frozen', {}],
    ['a frozen object with a part that is not', Object.freeze({ list: [] })],
    ['an accessor', Object.freeze({ secrets: Object.freeze({ find: () => DATA }) })],
    ['a getter', Object.freeze(Object.defineProperty({}, 'now', { get: () => 1 }))],
    ['a Map', Object.freeze(new Map())],
    ['a function', Object.freeze(() => 1)],
  ])('runs each time for %s', (_what, input) => {
    const parse = parser();
    for (let call = 0; call < 2; call++) parseOnce(parse, DATA, input);
    expect(parse).toHaveBeenCalledTimes(2);
  });

  it('forgets the oldest of many texts', () => {
    const parse = parser();
    for (const version of [...Array(33).keys(), 32, 0]) parseOnce(parse, `version ${version}`);
    expect(parse).toHaveBeenCalledTimes(34);
  });

  it('refuses a function that can have state', () => {
    expect(() => parseOnce(Object.freeze(() => 1))).toThrow('top level of a module');
  });
});
