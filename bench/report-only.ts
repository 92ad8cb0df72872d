import type { Row } from './table.js';

const SHARED_CPUS =
  'wrk, HAProxy and the Pods compete for the same CPUs, so two runs can differ by more than the bound allows';

/** Rows whose bound is measured and shown, but does not decide the exit code, each with the reason. */
export const REPORT_ONLY: Readonly<Record<string, string>> = {
  'throughput-3000-to-30': SHARED_CPUS,
  'throughput-header-3000-to-30': SHARED_CPUS,
  'throughput-to-minimal': SHARED_CPUS,
  'throughput-route-to-minimal': SHARED_CPUS,
  'traefik-start-3000': 'HAProxy loads every certificate twice before it serves: for the first check, and to start',
  'external-auth-to-nginx':
    'HAProxy has no subrequests, so each check is a Lua socket and a second pass through the proxy',
  'burst-time':
    'the burst also has 150 TLS handshakes and 150 renders, which share the CPUs with the client and do not scale with ' +
    'the time of a check; burst-checker-runs bounds the checks',
  'start-3000':
    'a start also copies the objects to the render thread, records dependencies and syncs the output to disk; the bare ' +
    'start does none of that, and cold-render-3000-fresh-thread bounds the render',
  'object-to-output-3000-unchecked':
    'it is an absolute time that includes syncing the new release to disk, so it depends on the machine; ' +
    'object-to-output-3000 bounds the same path as a ratio',
};

export function withReportOnly(row: Row): Row {
  const reportOnly = REPORT_ONLY[row.name];
  return reportOnly === undefined ? row : { ...row, reportOnly };
}
