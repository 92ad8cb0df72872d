import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { makeScratch } from '../../support/scratch.js';
import { watchContainerFailures } from './missed-stop.js';

const RELOADED = '[NOTICE]   (13) : Reloading HAProxy\n';
const STOPPING = '[WARNING]  (13) : Exiting Master process...\n';
const KILLED = 'edge_old_haproxy stopped with code 137\n';

function failuresAfterUpgrade({ release = 'f4339e16', log = RELOADED, failures = KILLED }) {
  const logs = makeScratch().path;
  writeFileSync(join(logs, 'edge_old_haproxy.log'), '');
  const containerFailures = watchContainerFailures({ logs, containerFailures: () => failures }, release);
  writeFileSync(join(logs, 'edge_old_haproxy.log'), log);
  writeFileSync(join(logs, 'edge_new_haproxy.log'), log);
  return containerFailures();
}

describe('the failures of containers in an upgrade', () => {
  it.each([
    ['during a reload', RELOADED],
    ['before a reload', STOPPING + RELOADED],
  ])('leave out a killed HAProxy of 0.3 that got its stop signal %s', (_when, log) => {
    expect(failuresAfterUpgrade({ log })).toBe('');
  });

  it.each([
    ['is of a release that repeats the signal', { release: '4fff9293' }],
    ['began to stop and did not end', { log: RELOADED + STOPPING }],
    ['never reloaded', { log: '' }],
  ])('include a killed HAProxy that %s', (_what, upgrade) => {
    expect(failuresAfterUpgrade(upgrade)).toBe(KILLED);
  });

  it.each([
    'edge_new_haproxy stopped with code 137\n',
    'edge_old_follow stopped with code 137\n',
    'edge_old_haproxy stopped with code 1\n',
    'edge_old_haproxy exited with code 137 and is restarted\n',
  ])('include %j', (failure) => {
    expect(failuresAfterUpgrade({ failures: KILLED + failure })).toBe(failure);
  });
});
