import type { RenderProgress } from '../../render/protocol/progress.js';
import type { Engine } from '../offline/engine.js';
import type { Position } from './api.js';
import { filePosition } from './diagnostics.js';

const LIMIT_MS = 3_000;
const POLL_MS = 100;

/** One template has kept the render thread for too long. The thread is still busy, so its engine has to be closed. */
export class StalledRender extends Error {
  override readonly name = 'StalledRender';

  constructor(
    template: string,
    readonly position: Position | undefined,
  ) {
    super(`${template} did not finish within ${LIMIT_MS / 1000} s; look for an endless loop`);
  }
}

/**
 * Rejects with StalledRender if the render stays in one template. The render's own limit counts CPU time, so a busy
 * machine starts it again and again. That suits a render that advances, but makes the user wait for one that does not.
 */
export async function unlessStalled<T>(engine: Engine, work: Promise<T>): Promise<T> {
  const stalled = Promise.withResolvers<never>();
  let last = '';
  // Counted in polls, because the clock also runs while the computer sleeps.
  let polls = 0;
  const timer = setInterval(() => {
    const { progress } = engine.host;
    if (progress.stage !== 'instances' && progress.stage !== 'outputs') return;
    // The count goes on if a new attempt reaches the same template.
    const step = `${progress.stage} ${progress.instance}`;
    polls = step === last ? polls + 1 : 0;
    last = step;
    if (polls * POLL_MS >= LIMIT_MS) stalled.reject(stalledAt(progress, engine));
  }, POLL_MS);
  try {
    return await Promise.race([work, stalled.promise]);
  } finally {
    clearInterval(timer);
  }
}

function stalledAt({ stage, running, instance }: RenderProgress, { config }: Engine): StalledRender {
  if (stage === 'outputs' || running === undefined) return new StalledRender('the template of an output', undefined);
  const template = config.components.find(({ name }) => name === running.component)?.template;
  return new StalledRender(instance, template && filePosition({ file: template.file, line: template.firstLine }));
}
