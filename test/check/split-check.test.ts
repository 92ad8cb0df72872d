import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import type { Checker, CheckFile, CheckOutcome } from '../../src/check/checker.js';
import { checkInParts, splitCertificates } from '../../src/check/split-check.js';
import { ec, pairOf } from '../support/x509-builder.js';
import { file, HAPROXY_CHECK, request, Workshop } from './stand-in.js';

const MAIN = 'defaults\n  mode http\nfrontend f\n  bind 127.0.0.1:8443 ssl crt-list list.txt\n';

function output(count: number, text = '', entries: readonly string[] = []): CheckFile[] {
  const names = Array.from({ length: count }, (_, i) => `certs/${i}.pem`);
  const list = [...names.map((name, i) => `${name} host${i}.test`), ...entries, ''].join('\n');
  return [file('haproxy.cfg', MAIN), file('list.txt', list), ...names.map((name) => file(name, text, true))];
}

const namesOf = (files: readonly CheckFile[]) => files.map(({ name }) => name);

describe('splitCertificates', () => {
  it('gives each part the default certificate and its own entries, on their lines', () => {
    const parts = splitCertificates(output(3, '', ['certs/1.pem *.other.test']), 2, 1);
    expect(parts.map((part) => [part[1]?.text, ...namesOf(part.slice(2))])).toEqual([
      ['certs/0.pem host0.test\ncerts/1.pem host1.test\n\ncerts/1.pem *.other.test\n', 'certs/0.pem', 'certs/1.pem'],
      ['certs/0.pem host0.test\n\ncerts/2.pem host2.test\n\n', 'certs/0.pem', 'certs/2.pem'],
    ]);
  });

  it.each([
    ['an entry with options', output(6, '', ['certs/1.pem [ocsp-update on] a.test'])],
    ['a companion', [...output(6), file('certs/1.pem.ocsp', '')]],
    ['another reader', [file('haproxy.cfg', `${MAIN}  bind :1 ssl crt certs/1.pem\n`), ...output(6).slice(1)]],
  ])('keeps a certificate with %s in every part', (_title, files) => {
    expect(splitCertificates(files, 2, 1).map((part) => namesOf(part).includes('certs/1.pem'))).toEqual([true, true]);
  });

  it('leaves a small output whole', () => {
    expect(splitCertificates(output(900), 4)).toHaveLength(1);
  });
});

describe('checkInParts', () => {
  const files = output(1_001);
  const passed: CheckOutcome = { kind: 'passed', warnings: [], durationMs: 1 };
  const refused = (text: string): CheckOutcome => ({
    kind: 'refused',
    findings: [{ severity: 'alert', mentions: [], text }],
    durationMs: 1,
  });
  const timeout: CheckOutcome = { kind: 'unavailable', reason: 'timeout', message: '', durationMs: 1 };

  it.each([
    ['passes if every part does', [passed, passed], { ...passed, durationMs: 2 }],
    [
      'has the findings of the whole if a part is refused',
      [passed, refused('part'), refused('whole')],
      refused('whole'),
    ],
    ['has no verdict if a part has none', [passed, timeout], timeout],
  ])('%s', async (_title, outcomes, expected) => {
    const runs: string[] = [];
    const checker: Checker = {
      identity: '',
      check: async (run) =>
        outcomes[runs.push(await run.files().then(({ length }) => `${run.lane} ${length}`)) - 1] ?? timeout,
    };
    expect(await checkInParts(checker, request(files, { lane: 'reconcile' }), 2)).toEqual(expected);
    expect(runs).toEqual(['reconcile 503', 'retry 503', 'reconcile 1003'].slice(0, outcomes.length));
  });
});

describe('with a real HAProxy', () => {
  let shop: Workshop;
  beforeEach(() => void (shop = new Workshop()));
  afterEach(() => shop.close());

  it.each(['none', 'certs/0.pem', 'certs/1.pem', 'certs/2.pem'])(
    'the parts have the verdict of the whole if %s is damaged',
    async (damaged) => {
      const { cert, key } = pairOf(ec());
      const files = output(5, cert + key).map((one) => (one.name === damaged ? { ...one, text: cert } : one));
      const checker = shop.checker(HAPROXY_CHECK);
      const passes = async (part: readonly CheckFile[]) => (await checker.check(request(part))).kind === 'passed';
      const parts = await Promise.all(splitCertificates(files, 2, 1).map(passes));
      expect([parts.length, parts.every(Boolean), await passes(files)]).toEqual([
        2,
        damaged === 'none',
        damaged === 'none',
      ]);
    },
  );
});
