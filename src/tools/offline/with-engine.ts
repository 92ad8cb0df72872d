import pino, { type Logger } from 'pino';
import { ThreadLost } from '../../render/host/render-thread.js';
import { Engine, type EngineOptions } from './engine.js';
import { showProgress } from './progress-bar.js';

export interface CommandEngineOptions extends Pick<
  EngineOptions,
  'config' | 'cluster' | 'credentials' | 'checker' | 'checkerSocket' | 'assumedUrls' | 'urls' | 'quarantine'
> {
  /** Accepts the first render without running the checker. */
  readonly isUnchecked?: boolean;
  /** Log messages to suppress, because the command reports the same facts. */
  readonly muted?: readonly string[];
}

/** Every command prints `Engine.problem`, which covers these. */
const PROBLEMS = ['the checker gave no verdict', 'reconcile failed'];

/** Consecutive losses at one instance. Quarantine has not helped by then, and nothing else changes offline. */
const MAX_LOSSES = 3;

/** Starts an engine, with progress and warnings on stderr, and runs `work` after the first reconcile. */
export async function withEngine<T>(
  {
    config,
    cluster,
    credentials,
    checker,
    checkerSocket,
    assumedUrls,
    urls,
    quarantine,
    isUnchecked,
    muted = [],
  }: CommandEngineOptions,
  work: (engine: Engine) => T | Promise<T>,
): Promise<T> {
  let giveUp: (error: Error) => void;
  const lost = new Promise<never>((_resolve, reject) => (giveUp = reject));
  let losses = { instance: '', count: 0 };
  const engine = new Engine({
    config,
    cluster,
    credentials,
    checkerSocket,
    assumedUrls,
    quarantine,
    ...(urls && { urls }),
    ...(checker && { checker }),
    log: stderrLog([...PROBLEMS, ...muted]),
    onThreadLost: (reason, instance) => {
      losses = { instance, count: instance === losses.instance ? losses.count + 1 : 1 };
      if (losses.count >= MAX_LOSSES)
        giveUp(new ThreadLost(`the render thread ended ${MAX_LOSSES} times, the last time with: ${reason}`));
    },
  });
  const progress = showProgress(engine.host);
  try {
    const started = isUnchecked === true ? engine.acceptUnchecked() : engine.start();
    await Promise.race([started, lost]).finally(() => progress.stop());
    return await Promise.race([work(engine), lost]);
  } finally {
    await engine.close();
  }
}

/** Writes warnings and errors as plain lines. */
function stderrLog(muted: readonly string[]): Logger {
  const write = (line: string): void => {
    const { msg, ...fields } = JSON.parse(line) as { msg?: string } & Record<string, unknown>;
    if (muted.includes(String(msg))) return;
    const detail = Object.values(fields).filter((value) => typeof value === 'string');
    process.stderr.write(`warning: ${[msg, detail.join('; ')].filter((part) => part !== '').join(': ')}\n`);
  };
  return pino({ level: 'warn', base: null, timestamp: false }, { write });
}
