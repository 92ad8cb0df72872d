import { statSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { messageOf } from '../../util/system-error.js';
import { configFileOf } from '../../config/load-config.js';
import type { RenderConfig } from '../../config/render-config.js';
import { watchedPaths } from '../../install/config-files.js';
import { type FileWatch, rereadFiles } from '../../server/watched-files.js';
import { FollowedConfig, type FollowOptions } from './followed-config.js';
import type { Iteration } from './iteration.js';
import type { Candidate, Outcome } from './iteration-swap.js';
import { loadWithSource, type SourcedConfig } from '../accepted/config-source.js';

/**
 * Follows the file that the program was started with, and the template and module files that it names. Each content that can be used is
 * a generation, counted from the start; one that can't changes nothing.
 */
export class FollowedFile extends FollowedConfig {
  #newest: Candidate | undefined;
  /** Of the files when they were loaded last; undefined: they have to be loaded again. */
  #stamps: readonly string[] | undefined;
  #watch: FileWatch | undefined;

  /** `path`: as `loadCheckedConfig` takes it; empty: there is no file to follow. Without `first` it is loaded again. */
  constructor(
    private readonly path: string,
    first: (SourcedConfig & { readonly iteration: Iteration }) | undefined,
    options: FollowOptions,
  ) {
    super(path, options, first?.iteration);
    this.#newest = first && { config: first.config, source: first.source, generation: 1, wasRefused: false };
  }

  start(): void {
    if (this.path !== '') this.#follow(this.#newest?.config);
    if (this.#newest === undefined) this.#reread();
    else this.swap.offer(this.#newest);
  }

  override async close(): Promise<void> {
    this.#watch?.close();
    await super.close();
  }

  /** A first render that is held up by something else than its configuration goes on, and other entries of /readyz report it. */
  protected override onOutcome(candidate: Candidate, outcome: Outcome): void {
    const isHeldUp = outcome.kind === 'failing' && outcome.cause !== 'config' && this.swap.generation === undefined;
    if (!isHeldUp) super.onOutcome(candidate, outcome);
  }

  /** Another configuration may name other files. */
  #follow(config: RenderConfig | undefined): void {
    const files = watchedPaths(configFileOf(this.path), config);
    this.#watch?.close();
    this.#watch = rereadFiles({ files, reread: () => this.#reread(), log: this.options.log });
  }

  /** To load them takes as long as some reviews, so it is done for a change only, or while there is something to mend. */
  #reread(): void {
    const stamps = watchedPaths(configFileOf(this.path), this.#newest?.config).map(stampOf);
    if (isDeepStrictEqual(stamps, this.#stamps)) return;
    this.#stamps = undefined;
    try {
      this.#onConfig(loadWithSource(this.path));
      this.#stamps = stamps;
    } catch (error) {
      const message = messageOf(error);
      this.unusable = { generation: this.#nextGeneration, kind: 'invalid', message };
      // No file says any more what is being tried. A first configuration has nothing in its place.
      if (this.swap.generation !== undefined) this.swap.withdraw();
      this.swap.fallBack();
      this.tell(this.unusable);
    }
  }

  get #nextGeneration(): number {
    return (this.#newest?.generation ?? 0) + 1;
  }

  #onConfig({ config, source }: SourcedConfig): void {
    const isMended = this.unusable !== undefined;
    if (isMended) this.said.over('problem');
    this.unusable = undefined;
    if (this.#newest !== undefined && isDeepStrictEqual(config, this.#newest.config)) {
      if (isMended && this.swap.generation !== undefined) this.swap.offer(this.#newest);
      return;
    }
    this.#newest = { config, source, generation: this.#nextGeneration, wasRefused: false };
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
