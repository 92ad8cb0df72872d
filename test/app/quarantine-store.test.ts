import { describe, expect, it } from '@jest/globals';

import { quarantineInMemory, type QuarantineStore } from '../../src/app/quarantine-store.js';
import type { StoredQuarantine } from '../../src/render/protocol/objects.js';

const stored = (reason: string): StoredQuarantine => ({ entries: [{ reason } as StoredQuarantine['entries'][number]] });

describe('the quarantine of a configuration in a cluster', () => {
  it('is its own, and what was put aside last begins another one', () => {
    let written: StoredQuarantine = stored('shared');
    const shared: QuarantineStore = { read: () => written, write: (value) => void (written = value) };
    const inUse = quarantineInMemory(shared);
    expect(inUse.read()).toEqual(stored('shared'));
    inUse.write(stored('in use'), false);
    const onTrial = quarantineInMemory(shared);
    expect(onTrial.read()).toEqual(stored('in use'));
    onTrial.write(stored('on trial'), false);
    expect(inUse.read()).toEqual(stored('in use'));
  });
});
