import { COUNTED_FACILITY, REQUEST_REPORT } from '../../config/shipped-contract.js';

/** What HAProxy logs about a finished request. The times are in seconds. */
export interface RequestReport {
  readonly backend: string;
  readonly server: string;
  /** As HAProxy counts it. If the client left before a response, that can be -1, 400 or 503. */
  readonly status: number;
  readonly isAbandoned: boolean;
  /** The host as a rule names it, which can be a wildcard. */
  readonly site: string;
  /** From the request's first byte to the response's last. */
  readonly total: number;
  /** From the request's first byte to the response's headers, or to the end if the application sent none. */
  readonly firstByte: number;
  /** From the attempt to connect to the response's last byte. Undefined if the proxy did not try the application. */
  readonly upstream: number | undefined;
  readonly isFromApplication: boolean;
  /** It is no sample. It counts a request of a shared backend, whose counters do not tell its objects apart. */
  readonly isCounted: boolean;
}

/** Undefined for any other ring message. */
export function parseReport(message: string): RequestReport | undefined {
  const match = REQUEST_REPORT.exec(message);
  if (match === null) return undefined;
  const [, priority, backend = '', status, totalMs, steps = '', termination = '', server = '', site = ''] = match;
  // HAProxy logs -1 for a step that did not complete. A stored copy of the templates of 0.5 logs no steps.
  const [request = -1, queue = -1, connect = -1, response = -1] = steps === '' ? [] : steps.split(',').map(Number);
  const total = Number(totalMs);
  const isFromApplication = response >= 0;
  return {
    backend,
    server,
    status: Number(status),
    isAbandoned: !isFromApplication && termination.startsWith('C'),
    site,
    total: total / 1000,
    firstByte: (isFromApplication ? request + queue + connect + response : total) / 1000,
    upstream: queue >= 0 ? Math.max(total - request - queue, 0) / 1000 : undefined,
    isFromApplication,
    isCounted: Number(priority) >> 3 === COUNTED_FACILITY,
  };
}
