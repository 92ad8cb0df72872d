import type { Logger } from 'pino';
import type { RenderHost } from '../render/host/render-host.js';

/**
 * A cold render has no timeout, so an endless one would go unnoticed. Logs one warning with its progress when it
 * exceeds the timeout of warm renders (docs/internals/architecture.md#invariants).
 */
export class ColdWatch {
  #timer: NodeJS.Timeout | undefined;
  #warned = false;

  constructor(
    private readonly host: Pick<RenderHost, 'rooted' | 'rendersCold' | 'progress'>,
    private readonly timeoutMs: number,
    private readonly log: Pick<Logger, 'warn'>,
    private readonly isOnTrial: () => boolean = () => false,
  ) {}

  begin(): void {
    if (this.host.rooted) this.#warned = false;
    if (this.#warned) return;
    this.#timer = setTimeout(() => this.#warn(), this.timeoutMs);
    this.#timer.unref();
  }

  end(): void {
    clearTimeout(this.#timer);
  }

  #warn(): void {
    const { rooted, rendersCold } = this.host;
    // The render is warm, or the thread has not begun it yet.
    if (rooted && !rendersCold) return void this.#timer?.refresh();
    this.#warned = true;
    const { stage, done, known, heapMiB, instance } = this.host.progress;
    const suspect = instance === '' ? `the templates of the ${stage}` : 'the template of the instance named here';
    this.log.warn(
      {
        stage,
        done,
        known,
        heapMiB,
        ...(instance !== '' && { instance }),
        effect: this.isOnTrial()
          ? 'the previous configuration stays in use and answers reviews until it ends'
          : 'this replica cannot judge reviews until it ends',
        fix: `wait if "done" grows; raise memory and CPU if it is slow; if it stalls, look for an endless loop in ${suspect}`,
      },
      `${rooted ? 'a' : 'the first'} full render takes longer than render.timeout`,
    );
  }
}
