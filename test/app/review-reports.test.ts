import { describe, expect, it } from '@jest/globals';

import { ReviewReports } from '../../src/app/review-reports.js';
import type { ReviewRecord } from '../../src/admission/review-record.js';

const record = (uid: string): ReviewRecord => ({ uid }) as ReviewRecord;

describe('ReviewReports', () => {
  it('reports what waits in order, once, when it is flushed', () => {
    const reported: string[] = [];
    const reports = new ReviewReports(({ uid }) => void reported.push(uid));
    reports.add(record('a'));
    reports.add(record('b'));
    expect(reported).toEqual([]);
    reports.flush();
    reports.flush();
    expect(reported).toEqual(['a', 'b']);
  });

  it('reports without being asked', async () => {
    const uid = await new Promise((resolve) => new ReviewReports((done) => resolve(done.uid)).add(record('a')));
    expect(uid).toBe('a');
  });
});
