// A leader's changes on their way to a follower that has the previous publication.
import { createHash } from 'node:crypto';
import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { CombinedSource } from '../../../src/dataplane/follow/combined-source.js';
import { LocalCopy } from '../../../src/dataplane/follow/local-copy.js';
import { OccurrenceDecoder } from '../../../src/dataplane/follow/occurrence-decoder.js';
import { ClusterPublisher } from '../../../src/dataplane/publish/cluster-publisher.js';
import { publicationOf } from '../../../src/dataplane/publish/publication.js';
import { deltaOf, withDelta } from '../../../src/dataplane/stream/delta.js';
import { PART_PATH } from '../../../src/dataplane/stream/messages.js';
import { makeScratch } from '../../support/scratch.js';

import { log } from './stream-site.js';

const { signal } = new AbortController();
const nameOf = (number) => `app-${String(number).padStart(5, '0')}`;
const keys = new Map();

/** Incompressible, as a key is. */
function keyOf(number) {
  if (!keys.has(number))
    keys.set(number, createHash('shake256', { outputLength: 2100 }).update(String(number)).digest('base64'));
  return keys.get(number);
}

/** @param apps The number of Pods of each application, by its number. */
function filesOf(apps) {
  const sorted = [...apps].sort(([a], [b]) => a - b);
  const file = (name, line) => ({ name, sensitive: false, text: sorted.map(line).join('') });
  const servers = (number, pods) =>
    Array.from({ length: pods }, (_, pod) => `  server 10.${number >> 8}.${number & 255}.${pod}:8080\n`).join('');
  return [
    ...sorted.map(([number]) => ({ name: `certs/${nameOf(number)}.pem`, sensitive: true, text: keyOf(number) })),
    file('crt-list.txt', ([number]) => `certs/${nameOf(number)}.pem ${nameOf(number)}.example.com\n`),
    file('haproxy.cfg', ([number, pods]) => `backend ${nameOf(number)} from profile-plain\n${servers(number, pods)}`),
    file('hosts.map', ([number]) => `${nameOf(number)}.example.com ${nameOf(number)}.example.com\n`),
    file('paths.map', ([number]) => `${nameOf(number)}.example.com/ ${nameOf(number)}\n`),
  ];
}

/** A leader and a follower without the network between them. `alter` can change each answer. */
function openPair(size) {
  const apps = new Map(Array.from({ length: size }, (_, at) => [2 * at, 3]));
  const leader = new ClusterPublisher({
    stream: { announce() {}, hasFollowers: true },
    durable: { writeInBackground() {} },
    termNumber: () => 1,
    ageMs: () => 0,
    withdrawals: () => [],
  });
  const scratch = makeScratch();
  const pair = { apps, bytes: 0, copy: join(scratch.path, '.received'), alter: (body) => body };
  const get = async (target) => {
    const [digest, query] = target.slice(PART_PATH.length).split('?');
    const body = await leader.part(digest, new URLSearchParams(query).getAll('base'));
    pair.bytes += body.length;
    return pair.alter(body);
  };
  const source = new CombinedSource({
    stream: { pool: { leaders: [{ get }] } },
    copy: new LocalCopy(scratch.path, log),
    order: { received() {} },
    onReceived: async () => {},
  });
  const decoder = new OccurrenceDecoder((digest, index) => source.part(digest, signal, index));
  return Object.assign(pair, {
    publish: () => leader.publish(publicationOf(filesOf(apps)), 'occurrence'),
    async receive() {
      const publication = await decoder.decode(leader.index);
      await source.received(leader.index, signal);
      const { files } = await publication.list();
      const texts = await publication.texts(files.map(({ name }) => name));
      return new Map(files.map(({ name }, at) => [name, texts[at].join('')]));
    },
  });
}

function assertSameFiles(received, apps) {
  const wanted = filesOf(apps);
  expect(wanted.filter(({ name, text }) => received.get(name) !== text).map(({ name }) => name)).toEqual([]);
  expect(received.size).toBe(wanted.length);
}

it('restores any bytes from their delta', async () => {
  const piece = fc.oneof(fc.uint8Array({ maxLength: 40 }), fc.constant(Buffer.from('server '.repeat(100))));
  const bytes = fc.array(piece, { maxLength: 8 }).map((pieces) => Buffer.concat(pieces));
  await fc.assert(
    fc.property(bytes, bytes, bytes, bytes, (start, removed, added, end) => {
      const [base, target] = [removed, added].map((middle) => Buffer.concat([start, middle, end]));
      expect(withDelta(base, deltaOf(base, target), target.length).equals(target)).toBe(true);
    }),
  );
});

it.each([300, 2_000])('sends about the size of a new Ingress or Pod among %i', async (size) => {
  const pair = openPair(size);
  await pair.publish();
  await pair.receive();
  for (let step = 0; step < 12; step++) {
    const number = 2 * Math.floor((size * step) / 12) + (step % 2);
    pair.apps.set(number, 4);
    pair.bytes = 0;
    await pair.publish();
    assertSameFiles(await pair.receive(), pair.apps);
    expect(pair.bytes).toBeLessThan(step % 2 === 0 ? 200 : 5_000);
  }
});

it("ends with the leader's bytes, whatever is lost, repeated or damaged", async () => {
  const pair = openPair(300);
  await pair.publish();
  await pair.receive();
  let earlier = Buffer.alloc(0);
  const FAULTS = {
    none: (body) => body,
    lost: () => Promise.reject(new Error('the connection was closed')),
    repeated: () => earlier,
    cut: (body, at) => body.subarray(0, at % body.length),
    damaged: (body, at) => Buffer.from(body).fill(body[at % body.length] ^ 1, at % body.length, (at % body.length) + 1),
  };
  const step = fc.record({
    changes: fc.array(fc.tuple(fc.nat(700), fc.nat(4)), { minLength: 1, maxLength: 3 }),
    faults: fc.array(fc.tuple(fc.constantFrom(...Object.keys(FAULTS)), fc.nat()), { maxLength: 4 }),
    copy: fc.constantFrom('kept', 'kept', 'kept', 'damaged', 'deleted'),
    isMissed: fc.boolean(),
  });
  const property = fc.asyncProperty(step, async ({ changes, faults, copy, isMissed }) => {
    for (const [number, pods] of changes) {
      if (pods === 0) pair.apps.delete(number);
      else pair.apps.set(number, pods);
    }
    await pair.publish();
    if (isMissed) return;
    if (copy === 'deleted') rmSync(pair.copy, { recursive: true });
    for (const name of copy === 'damaged' ? readdirSync(pair.copy) : []) writeFileSync(join(pair.copy, name), '[{}]');

    const pending = [...faults];
    pair.alter = (body) => {
      const [fault, at] = pending.shift() ?? ['none'];
      const answer = FAULTS[fault](body, at);
      earlier = body;
      return answer;
    };
    // An attempt may fail while faults are left, but never gives other bytes.
    let received;
    for (let attempt = 0; attempt < faults.length && received === undefined; attempt++)
      received = await pair.receive().catch(() => undefined);
    if (received === undefined) pending.length = 0;
    assertSameFiles(received ?? (await pair.receive()), pair.apps);
  });
  await fc.assert(property, { numRuns: 80 });
});
