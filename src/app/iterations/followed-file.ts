import { isDeepStrictEqual } from 'node:util';
import { fingerprint } from '../../manifests/manifest-files.js';
import { messageOf } from '../../util/system-error.js';
import { ACCEPT_LOSS_ANNOTATION } from '../../config/annotations.js';
import { configFileOf } from '../../config/load-config.js';
import type { RenderConfig } from '../../config/render-config.js';
import { watchedPaths } from '../../install/config-files.js';
import { type FileWatch, rereadFiles } from '../../server/watched-files.js';
import { FollowedConfig, type FollowOptions } from './followed-config.js';
import type { Iteration } from './iteration.js';
import type { Candidate, Outcome } from './candidate.js';
import { acceptedDigestIn } from '../accepted/config-digest.js';
import { ConfigParser } from '../accepted/config-parser.js';
import { type LoadedFile, loadWithSource, type SourcedConfig } from '../accepted/config-source.js';

export type FirstFile = LoadedFile & { readonly iteration: Iteration };

/**
 * Follows the configuration file, its templates and its modules. Each valid version is a generation, counted from the
 * start of the process. An invalid version leaves the configuration in use as it is.
 */
export class FollowedFile extends FollowedConfig {
  protected readonly parser: ConfigParser;
  #newest: Candidate | undefined;
  /** The stamps of the files at the last successful load. Undefined forces a reload. */
  #stamps: readonly string[] | undefined;
  #watch: FileWatch | undefined;
  #followsFiles = true;

  /** An empty `path` means that there is no file to follow. Without `first`, `start` loads the file. */
  constructor(
    private readonly path: string,
    first: FirstFile | undefined,
    options: FollowOptions,
  ) {
    super(path, options, first?.iteration);
    this.parser = first?.parser ?? new ConfigParser();
    this.#newest = first && { config: first.config, source: first.source, generation: 1, wasRefused: false };
    this.swap.acceptLosses(acceptedDigestIn(first?.source));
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

  /**
   * A first render that is blocked by anything but its configuration continues. Other entries of /readyz report the
   * cause.
   */
  protected override onOutcome(candidate: Candidate, outcome: Outcome): void {
    const isBlocked = outcome.kind === 'failing' && outcome.cause !== 'config' && this.swap.generation === undefined;
    if (!isBlocked) super.onOutcome(candidate, outcome);
  }

  protected acceptStep(digest: string): string {
    return `add ${ACCEPT_LOSS_ANNOTATION}: ${digest} to metadata.annotations in ${configFileOf(this.path)}`;
  }

  protected get newestGeneration(): number | undefined {
    return this.#newest?.generation;
  }

  /** Another source has newer content from now on. */
  protected ignoreFiles(): void {
    this.#followsFiles = false;
    this.#watch?.close();
  }

  /** Another configuration may name other files. */
  #follow(config: RenderConfig | undefined): void {
    if (!this.#followsFiles) return;
    const files = watchedPaths(configFileOf(this.path), config);
    this.#watch?.close();
    this.#watch = rereadFiles({ files, reread: () => this.#reread(), log: this.options.log });
  }

  /** Reads the files only if their stamps have changed, or while the files are invalid and so may name others. */
  #reread(): void {
    const stamps = watchedPaths(configFileOf(this.path), this.#newest?.config).map((file) => fingerprint('', file));
    if (isDeepStrictEqual(stamps, this.#stamps)) return;
    this.#stamps = this.load(() => loadWithSource(this.path, this.parser)) ? stamps : undefined;
  }

  /**
   * Offers what `read` returns, or reports its error. Returns whether it is valid.
   * @param acceptedDigest That of the object which holds the files.
   */
  protected load(read: () => SourcedConfig, acceptedDigest?: string): boolean {
    try {
      const loaded = read();
      this.#onConfig(loaded);
      this.swap.acceptLosses(acceptedDigestIn(loaded.source), acceptedDigest);
      return true;
    } catch (error) {
      const message = messageOf(error);
      this.unusable = { generation: this.#nextGeneration, kind: 'invalid', message };
      // The candidate no longer matches the files. A first candidate stays, because nothing else is in use.
      if (this.swap.generation !== undefined) this.swap.withdraw();
      this.swap.fallBack();
      this.logProblem(this.unusable);
      return false;
    }
  }

  get #nextGeneration(): number {
    return (this.#newest?.generation ?? 0) + 1;
  }

  #onConfig({ config, source }: SourcedConfig): void {
    const isFixed = this.unusable !== undefined;
    if (isFixed) this.logged.clear('problem');
    this.unusable = undefined;
    if (this.#newest !== undefined && isDeepStrictEqual(config, this.#newest.config)) {
      if (isFixed && this.swap.generation !== undefined) this.swap.offer(this.#newest);
      return;
    }
    this.#newest = { config, source, generation: this.#nextGeneration, wasRefused: false };
    this.#follow(config);
    this.swap.offer(this.#newest);
  }
}
