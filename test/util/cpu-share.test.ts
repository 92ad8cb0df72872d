import { describe, expect, it } from '@jest/globals';
import { CpuShare } from '../../src/util/cpu-time.js';

function thread() {
  const time = { wall: 0, cpu: 0 };
  const share = new CpuShare(
    1_000,
    0.25,
    () => time.wall,
    () => time.cpu,
  );
  const work = (cpuMs, wallMs = cpuMs) => {
    time.cpu += cpuMs;
    time.wall += wallMs;
    return true;
  };
  return { time, share, work, spend: (cpuMs, wallMs) => share.spend(() => work(cpuMs, wallMs)) ?? false };
}

describe('a share of the main thread', () => {
  it('lets a burst through, and more work after a rest', () => {
    const { time, spend } = thread();
    expect([spend(600), spend(600), spend(600), spend(600)]).toEqual([true, true, true, false]);
    time.wall += 400;
    expect(spend(10)).toBe(false);
    time.wall += 1_200;
    expect(spend(10)).toBe(true);
  });

  it.each([1, 3, 10])('leaves the rest to others if work takes %i times its CPU time', (stretch) => {
    const { time, spend } = thread();
    while (time.wall < 1_000_000) if (!spend(100, 100 * stretch)) time.wall += 10;
    expect((time.cpu * stretch) / time.wall).toBeCloseTo(0.25, 1);
  });

  it('does not charge the work for a busy machine or a paused process', () => {
    const { spend } = thread();
    expect([spend(300, 1_500), spend(100, 60_000), spend(100, 500), spend(100, 500)]).toEqual([true, true, true, true]);
  });

  it('counts work that throws', () => {
    const { share, work, spend } = thread();
    const fail = () => {
      work(2_000);
      throw new Error('no good');
    };
    expect(() => share.spend(fail)).toThrow('no good');
    expect(spend(1)).toBe(false);
  });
});
