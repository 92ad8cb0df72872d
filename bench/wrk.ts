import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

export interface WrkResult {
  readonly requests: number;
  readonly perSecond: number;
}

/** Sends requests on 32 connections for 2 seconds. Rejects if one fails. */
export async function runWrk(url: string, options: readonly string[]): Promise<WrkResult> {
  const { stdout: report } = await promisify(execFile)('wrk', ['-t1', '-c32', '-d2s', ...options, url]);
  if (/Non-2xx|Socket errors/.test(report)) throw new Error(`requests failed:\n${report}`);
  return {
    requests: Number(/(\d+) requests in/.exec(report)?.[1]),
    perSecond: Number(/Requests\/sec:\s+(\S+)/.exec(report)?.[1]),
  };
}
