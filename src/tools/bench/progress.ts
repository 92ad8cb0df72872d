import { Presets, SingleBar } from 'cli-progress';

/** Shows the current phase on stderr: a bar on a terminal, and one line for each phase elsewhere. */
export class Progress {
  readonly #bar = new SingleBar(
    {
      format: '{bar} {value}/{total} {phase} ({duration_formatted})',
      stream: process.stderr,
      clearOnComplete: true,
      linewrap: true,
    },
    Presets.shades_classic,
  );

  start(phase: string, steps: number): void {
    this.stop();
    if (process.stderr.isTTY) this.#bar.start(steps, 0, { phase });
    else process.stderr.write(`measuring: ${phase}\n`);
  }

  update(done: number, steps: number): void {
    this.#bar.setTotal(steps);
    this.#bar.update(done);
  }

  stop(): void {
    this.#bar.stop();
  }
}
