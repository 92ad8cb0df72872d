import { holdersAboveShare, holdingsOf, streamsToEnd } from '../../src/dataplane/limits/memory-shares.js';

const MIB = 2 ** 20;
const blocked = (namespace, direction, count) =>
  Array.from({ length: count }, (_, at) => ({
    id: `${namespace}${at}`,
    client: `${namespace}:${at}`,
    namespace,
    direction,
  }));

function useOf(streams, poolMib, windows = {}, workerMib = 20) {
  const poolBytes = poolMib * MIB;
  const holdings = holdingsOf({ count: streams.length, blocked: streams }, poolBytes, new Map(Object.entries(windows)));
  return { limit: 2048 * MIB, workerBytes: workerMib * MIB, poolBytes, holdings };
}
const namespacesOf = (list) => [...new Set(list.map(({ namespace }) => namespace))];

it('refuses nobody for 2,000 slow downloads', () => {
  expect(holdersAboveShare(useOf(blocked('video', 'downloads', 2_000), 280))).toEqual([]);
});

it('refuses by bytes, not by the number of streams, and ends none yet', () => {
  const use = useOf([...blocked('files', 'uploads', 220), ...blocked('shop', 'uploads', 400)], 1_100, { files: 220 });
  expect([namespacesOf(holdersAboveShare(use)), streamsToEnd(use)]).toEqual([['files'], []]);
});

it('ends only as many streams of the largest holder as it must', () => {
  const use = useOf([...blocked('files', 'uploads', 320), ...blocked('shop', 'downloads', 400)], 1_560, { files: 320 });
  const ended = streamsToEnd(use);
  expect([namespacesOf(holdersAboveShare(use)), namespacesOf(ended), ended.length]).toEqual([['files'], ['files'], 72]);
});

it('does not take the estimate of many old workers for a shortage', () => {
  const use = useOf(blocked('shop', 'downloads', 300), 45, {}, 1_800);
  expect([holdersAboveShare(use), streamsToEnd(use)]).toEqual([[], []]);
});

it('ends no stream of a small holder for memory that no namespace holds', () => {
  const use = useOf([...blocked('', 'downloads', 4_000), ...blocked('shop', 'downloads', 20)], 600);
  expect(streamsToEnd(use)).toEqual([]);
});

it('ends streams of small holders if they fill the memory together', () => {
  const streams = Array.from({ length: 100 }, (_, at) => blocked(`team-${at}`, 'downloads', 40)).flat();
  expect(namespacesOf(streamsToEnd(useOf(streams, 600)))).toHaveLength(100);
});
