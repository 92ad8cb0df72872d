import { describe, expect, it } from '@jest/globals';
import { CpuShare } from '../../src/util/cpu-time.js';

describe('a share of the main thread', () => {
  it('lets bursts through, then so much of the time as it is', () => {
    let now = 0;
    const share = new CpuShare(1_000, 0.25, () => now);
    const spend = (ms: number): boolean => share.spend(() => (now += ms)) !== undefined;
    expect([spend(600), spend(600), spend(600), spend(600)]).toEqual([true, true, true, false]);
    now += 400;
    expect(spend(10)).toBe(false);
    now += 1_200;
    expect(spend(10)).toBe(true);
    let spent = 0;
    for (const end = now + 100_000; now < end;)
      if (spend(100)) spent += 100;
      else now += 10;
    expect(spent / 100_000).toBeCloseTo(0.25, 1);
  });

  it('counts work that throws', () => {
    let now = 0;
    const share = new CpuShare(100, 0.1, () => now);
    const fail = (): void => {
      now += 500;
      throw new Error('no good');
    };
    expect(() => share.spend(fail)).toThrow('no good');
    expect(share.spend(() => 1)).toBeUndefined();
  });
});
