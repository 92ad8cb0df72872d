import { describe, expect, it } from '@jest/globals';

import { WakeSignal } from '../../../src/render/protocol/wake-signal.js';

describe('a wakeSignal', () => {
  it('does not let anybody sleep who has missed a ring', () => {
    const notifier = new WakeSignal();
    const { rings } = notifier;
    new WakeSignal(notifier.shared).notify();
    expect(notifier.wait(rings, 60_000)).toBe(true);
  });

  it('says that nobody rang', () => {
    const notifier = new WakeSignal();
    notifier.notify();
    expect(notifier.wait(notifier.rings, 1)).toBe(false);
  });
});
