import { setTimeout } from 'node:timers/promises';
import type { V1LifecycleHandler, V1Probe } from '@kubernetes/client-node';
import { request } from 'undici';
import { type Container, KILLED } from './container.js';
import { unsupported } from './environment.js';

/** A probe that is not passing yet is repeated sooner than its period, to keep the tests short. */
const RETRY_SECONDS = 0.5;
/** Replaces each probe's own timeout, which relies on CPU requests that this node does not reserve. */
const TIMEOUT_SECONDS = 60;

/** Returns false if the signal ends the wait. */
export function sleep(seconds: number, signal: AbortSignal): Promise<boolean> {
  return setTimeout(seconds * 1000, true, { signal }).catch(() => false);
}

/** Returns false if the preStop hook failed. A hook that stops its container is killed with it, which is no failure. */
export async function runPreStop(container: Container, hook: V1LifecycleHandler): Promise<boolean> {
  if (hook.sleep !== undefined) return sleep(hook.sleep.seconds, container.ended);
  return [0, KILLED].includes(await container.exec(hook.exec?.command ?? unsupported(hook)));
}

/** Waits for the probe to pass. Returns false if the container ends or the time runs out first. */
export async function untilPassing(container: Container, probe?: V1Probe, limitSeconds = Infinity): Promise<boolean> {
  if (probe === undefined) return !container.ended.aborted;
  await sleep(probe.initialDelaySeconds ?? 0, container.ended);
  const deadline = performance.now() + limitSeconds * 1000;
  while (performance.now() < deadline && (await sleep(RETRY_SECONDS, container.ended)))
    if (await passes(container, probe)) return true;
  return false;
}

/** Waits until the probe reaches its failure threshold or the container ends. */
export async function untilFailing(container: Container, probe?: V1Probe): Promise<void> {
  if (probe === undefined) return void (await container.exitCode);
  const { periodSeconds = 10, initialDelaySeconds = periodSeconds, failureThreshold = 3 } = probe;
  let failures = 0;
  for (
    let wait = initialDelaySeconds;
    failures < failureThreshold && (await sleep(wait, container.ended));
    wait = periodSeconds
  )
    failures = (await passes(container, probe)) ? 0 : failures + 1;
}

async function passes(container: Container, probe: V1Probe): Promise<boolean> {
  const { exec, httpGet } = probe;
  if (exec?.command !== undefined) return (await container.exec(exec.command, TIMEOUT_SECONDS)) === 0;
  if (httpGet?.scheme !== 'HTTP') unsupported(probe);
  const port = container.spec.ports?.find(({ name }) => name === httpGet.port)?.containerPort ?? httpGet.port;
  try {
    const signal = AbortSignal.timeout(TIMEOUT_SECONDS * 1000);
    const { statusCode, body } = await request(`http://${container.ip}:${port}${httpGet.path ?? '/'}`, {
      signal,
      reset: true,
    });
    await body.dump();
    return statusCode < 400;
  } catch {
    return false;
  }
}
