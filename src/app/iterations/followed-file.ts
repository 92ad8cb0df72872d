import { statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { messageOf } from '../../util/system-error.js';
import { configFileOf } from '../../config/load-config.js';
import type { RenderConfig } from '../../config/render-config.js';
import { templateFiles } from '../../install/config-files.js';
import { type FileWatch, rereadFiles } from '../../server/watched-files.js';
import { FollowedConfig, type FollowOptions } from './followed-config.js';
import type { Iteration } from './iteration.js';
import type { Candidate, Outcome } from './iteration-swap.js';
import { loadCheckedConfig } from '../load.js';

/**
 * Follows the file that the program was started with, and the template and module files that it names. Each content that can be used is
 * a generation, counted from the start; one that can't changes nothing.
 */
export class FollowedFile extends FollowedConfig {
  #newest: Candidate;
  #files: readonly string[] = [];
  /** Of the files when they were loaded last; undefined: they have to be loaded again. */
  #stamps: readonly string[] | undefined;
  #watch: FileWatch | undefined;

  /** `path`: as `loadCheckedConfig` takes it; empty: there is no file to follow. `first`: its iteration, open already. */
  constructor(
    private readonly path: string,
    first: Iteration,
    options: FollowOptions,
  ) {
    super(path, options, first);
    this.#newest = { config: first.config, generation: 1, wasRefused: false };
  }

  start(): void {
    this.swap.offer(this.#newest);
    if (this.path !== '') this.#follow(this.#newest.config);
  }

  override async close(): Promise<void> {
    this.#watch?.close();
    await super.close();
  }

  /** A first render that fails goes on, and its log and other entries of /readyz tell of it: no reason not to be Ready. */
  protected override onOutcome(candidate: Candidate, outcome: Outcome): void {
    if (outcome.kind !== 'failing') super.onOutcome(candidate, outcome);
  }

  /** Another configuration may name other files. */
  #follow(config: RenderConfig): void {
    const document = configFileOf(this.path);
    this.#files = [document, ...templateFiles(document, config).map(({ path }) => join(dirname(document), path))];
    this.#watch?.close();
    this.#watch = rereadFiles({ files: this.#files, reread: () => this.#reread(), log: this.options.log });
  }

  /** To load them takes as long as some reviews, so it is done for a change only, or while there is something to mend. */
  #reread(): void {
    const stamps = this.#files.map(stampOf);
    if (isDeepStrictEqual(stamps, this.#stamps)) return;
    this.#stamps = undefined;
    try {
      this.#onConfig(loadCheckedConfig(this.path));
      this.#stamps = stamps;
    } catch (error) {
      const message = messageOf(error);
      this.unusable = { generation: this.#newest.generation + 1, kind: 'invalid', message };
      // No file says any more what is being tried. A first configuration has nothing in its place.
      if (this.swap.generation !== undefined) this.swap.withdraw();
      this.tell(this.unusable);
    }
  }

  #onConfig(config: RenderConfig): void {
    const isMended = this.unusable !== undefined;
    if (isMended) this.said.over('problem');
    this.unusable = undefined;
    if (isDeepStrictEqual(config, this.#newest.config)) {
      if (isMended && this.swap.generation !== undefined) this.swap.offer(this.#newest);
      return;
    }
    this.#newest = { config, generation: this.#newest.generation + 1, wasRefused: false };
    this.#follow(config);
    this.swap.offer(this.#newest);
  }
}

/** Changes with the file, and when another takes its place; empty where there is none. */
function stampOf(file: string): string {
  try {
    const { ino, size, ctimeMs } = statSync(file);
    return `${ino} ${size} ${ctimeMs}`;
  } catch {
    return '';
  }
}
