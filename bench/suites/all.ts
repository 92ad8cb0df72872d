import { DEFAULT_SUITES } from './default.js';
import { LONG_SUITES } from './long.js';
import { REPORT_SUITES } from './reports.js';
import type { Suites } from './suite.js';

/** Each runs in a process of its own, one after the other, so that none meets the heap or the JIT state of another. */
export const SUITES: Suites = { ...DEFAULT_SUITES, ...LONG_SUITES, ...REPORT_SUITES };
