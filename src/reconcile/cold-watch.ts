import type { Logger } from 'pino';
import type { RenderHost } from '../render/host/render-host.js';

/**
 * A cold render has no timeout, so an endless one would go unnoticed. Logs one warning with its progress when it exceeds
 * the timeout of warm renders (decision 0029, 1).
 */
export class ColdWatch {
  #timer: NodeJS.Timeout | undefined;
  #warned = false;

  constructor(
    private readonly host: Pick<RenderHost, 'rooted' | 'rendersCold' | 'progress'>,
    private readonly timeoutMs: number,
    private readonly log: Pick<Logger, 'warn'>,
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
    this.log.warn(
      {
        stage,
        done,
        known,
        heapMiB,
        instance,
        effect: 'reviews are denied with 503 until it ends',
        fix: 'wait if "done" grows; raise memory and CPU if it is slow; if it stalls, check the instance named here: its template may be in an endless loop',
      },
      `${rooted ? 'a' : 'the first'} full render takes longer than render.timeout`,
    );
  }
}
