import { objectLabel } from '../../render/protocol/keys.js';
import type { ObjectRef, QuarantineEntry } from '../../render/protocol/objects.js';
import type { RenderHost } from '../../render/host/render-host.js';
import { STAYS } from '../../reconcile/coordinator.js';
import type { Iteration } from './iteration.js';
import { MAX_TIMER_MS } from '../../util/max-timer.js';

export type TrialEnd =
  | { readonly kind: 'passed' }
  | { readonly kind: 'refused'; readonly message: string }
  /** A newer configuration came, or the program ends. */
  | { readonly kind: 'superseded' };

/**
 * Why a first render has not passed. `config`: it fails, and no object is to blame. `blocked`: it cannot list its objects or
 * does not end. `objects`: the search for faulty objects goes on. `checker`: there is no verdict.
 */
export type Cause = 'config' | 'blocked' | 'objects' | 'checker';

export interface Hindrance {
  readonly cause: Cause;
  readonly message: string;
}

export interface TrialOptions {
  /**
   * What is put aside already: an object that does not render under the new configuration and does under the old one is
   * the new one's fault. Undefined: there is no old one, and all may be put aside.
   */
  readonly mayBeAside: readonly ObjectRef[] | undefined;
  /**
   * There is nothing to fall back to, so it is not given up for what may pass: like an iteration from a file it goes on as
   * objects change.
   */
  readonly isPatient: boolean;
  readonly signal: AbortSignal;
  /** Why it has not passed yet; undefined: what was in its way is over. */
  readonly tell: (problem: Hindrance | undefined) => void;
}

/** Objects are listed in less time, or something is in the way that somebody has to be told of. */
const LISTING_MS = 5_000;

/** Renders an iteration cold and waits for its check. Never rejects. */
export async function tryIteration(iteration: Iteration, options: TrialOptions): Promise<TrialEnd> {
  const { signal, isPatient, tell } = options;
  const { coordinator, host } = iteration.runtime;
  // By what may pass by itself.
  let isHindered = false;
  const hinder = (problem: Hindrance | undefined): void => {
    if (problem !== undefined || isHindered) tell(problem);
    isHindered = problem !== undefined;
  };
  const listing = setInterval(() => hinder(unlisted(iteration)), LISTING_MS);
  void iteration.synced.then(() => {
    clearInterval(listing);
    hinder(undefined);
  });
  const stalling = setInterval(stallWatch(host, hinder), iteration.config.render.timeoutMs);
  try {
    return await new Promise<TrialEnd>((resolve) => {
      const refuse = (cause: Cause, message: string): void => {
        isHindered = false;
        if (isPatient) tell({ cause, message });
        else resolve({ kind: 'refused', message });
      };
      signal.addEventListener('abort', () => resolve({ kind: 'superseded' }));
      if (signal.aborted) resolve({ kind: 'superseded' });
      // It judges reviews then, whether HAProxy has taken its configuration yet or not.
      if (isPatient && options.mayBeAside === undefined)
        void host.waitForRoot(MAX_TIMER_MS, signal).then((rooted) => rooted && resolve({ kind: 'passed' }));
      iteration.onThreadLost = (reason, instance) =>
        refuse(instance === '' ? 'blocked' : 'objects', lostMessage(reason, instance));
      iteration.onReport = ({ result, continues = false }) => {
        if (result === 'cancelled') return;
        const cause = result === 'unchecked' ? 'checker' : continues ? 'objects' : 'config';
        if (!host.rooted) return refuse(cause, coordinator.problem?.replace(STAYS, '') ?? 'its first render failed');
        const { mayBeAside } = options;
        const broken = mayBeAside === undefined ? [] : newlyAside(coordinator.quarantined, mayBeAside);
        resolve(broken.length === 0 ? { kind: 'passed' } : { kind: 'refused', message: brokenMessage(broken) });
      };
      iteration.start();
    });
  } finally {
    isHindered = false;
    clearInterval(listing);
    clearInterval(stalling);
    iteration.onReport = () => undefined;
    iteration.onThreadLost = () => undefined;
  }
}

function unlisted({ cluster: { failures } }: Iteration): Hindrance | undefined {
  const message = `its watched resources could not be listed: ${failures.join('; ')}`;
  return failures.length === 0 ? undefined : { cause: 'blocked', message };
}

/** A cold render has no time-out (decision 0029, 1), but whoever mends a template that never returns has to be told, and heard. */
function stallWatch(host: RenderHost, hinder: (problem: Hindrance | undefined) => void): () => void {
  let last = '';
  return () => {
    if (host.firstCheckSeconds !== undefined) {
      // The check has no timeout either, and a corrected check.command must not wait for it.
      hinder(last === 'check' ? { cause: 'checker', message: 'its first check is still running' } : undefined);
      last = 'check';
      return;
    }
    const { stage, done, instance } = host.progress;
    // Where none was running, one that has just begun may show what was there before.
    const now = stage === 'idle' ? '' : `${done} ${instance}`;
    const message = `its first render is not making progress; ${instance || stage} was running last`;
    if (now !== '') hinder(now === last ? { cause: 'blocked', message } : undefined);
    last = now;
  };
}

function newlyAside(now: readonly QuarantineEntry[], before: readonly ObjectRef[]): readonly QuarantineEntry[] {
  const known = new Set(before.map(label));
  return now.filter((entry) => !known.has(label(entry)));
}

function label({ alias, namespace, name }: ObjectRef): string {
  return objectLabel(alias, namespace, name);
}

function brokenMessage(broken: readonly QuarantineEntry[]): string {
  const shown = broken.slice(0, 3).map((entry) => `${label(entry)}: ${entry.reason}`);
  const rest = broken.length > shown.length ? [`and ${broken.length - shown.length} more`] : [];
  const count = broken.length === 1 ? '1 object would not be served' : `${broken.length} objects would not be served`;
  return [`${count} any more`, ...shown, ...rest].join('\n');
}

function lostMessage(reason: string, instance: string): string {
  return `its render thread ended: ${reason}${instance === '' ? '' : ` (at ${instance})`}`;
}
