import { describe, expect, it } from '@jest/globals';

import { WakeSignal } from '../../../src/render/protocol/wake-signal.js';

describe('a wake signal', () => {
  it('does not block after a notification that the caller has not seen', () => {
    const notifier = new WakeSignal();
    const { count } = notifier;
    new WakeSignal(notifier.shared).notify();
    expect(notifier.wait(count, 60_000)).toBe(true);
  });

  it('returns false on timeout', () => {
    const notifier = new WakeSignal();
    notifier.notify();
    expect(notifier.wait(notifier.count, 1)).toBe(false);
  });
});
