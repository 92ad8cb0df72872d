import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { Installation } from './installation.js';

export interface Route {
  /** Without the domain `.test`. */
  readonly host: string;
  readonly cookie?: string;
}

export interface Answer {
  readonly time: Date;
  readonly address: string;
  readonly host: string;
  /** The HTTP status, and the exit code of curl. */
  readonly status: string;
  /** If not, the request has never reached a proxy. */
  readonly hasConnected: boolean;
  /** The name that the application gave, or undefined if the request failed. */
  readonly from: string | undefined;
}

/** Each request has its own connection, so curl never repeats one. */
function curlArguments(address: string, { host, cookie }: Route): string {
  const headers = [`Host: ${host}.test`, 'Connection: close', ...(cookie === undefined ? [] : [`Cookie: ${cookie}`])];
  const format = `|${address}|${host}|%{http_code}/%{exitcode}|%{time_connect}\\n`;
  return `-sf -m 5 ${headers.map((header) => `-H '${header}'`).join(' ')} -w '${format}' http://${address}/`;
}

function parseAnswer(line: string): Answer {
  const [body = '', address = '', host = '', status = '', connectSeconds] = line.split('|');
  const from = status === '200/0' ? body.replace('from ', '') : undefined;
  return { time: new Date(), address, host, status, hasConnected: Number(connectSeconds) > 0, from };
}

/** Requests each route at each address about four times a second throughout `act`. */
export async function recordTraffic(
  install: Installation,
  addresses: readonly string[],
  routes: readonly Route[],
  act: () => Promise<unknown>,
): Promise<readonly Answer[]> {
  const stopFile = `/run/stop-${randomUUID()}`;
  const round = addresses.flatMap((address) => routes.map((route) => curlArguments(address, route))).join(' --next ');
  const client = install.machine.shell(`until [ -e ${stopFile} ]; do curl ${round} || :; sleep 0.2; done`);
  const ended = once(client, 'close');
  const answers: Answer[] = [];
  createInterface(client.stdout).on('line', (line) => answers.push(parseAnswer(line)));
  try {
    await act();
  } finally {
    await install.shell(`touch ${stopFile}`);
    await ended;
  }
  assert.ok(answers.length > 0, 'no request was sent');
  return answers;
}

export function assertNoLoss(failed: readonly Answer[]): void {
  const examples = failed.filter((_, at) => at < 8 || at >= failed.length - 4).map((answer) => JSON.stringify(answer));
  assert.ok(failed.length === 0, `${failed.length} requests failed or reached the wrong Pod:\n${examples.join('\n')}`);
}
