import { messageOf } from '../../util/system-error.js';
import { configDigest, configPartOf } from '../accepted/config-digest.js';
import type { SourcedConfig } from '../accepted/config-source.js';
import type { Iteration } from './iteration.js';
import { type Loss, lossOf } from './losses.js';

/** Why a configuration is held, which would be used otherwise. */
export interface Hold extends Pick<Loss, 'objects'> {
  /** Accepts the loss. */
  readonly digest: string;
}

export interface Refusal {
  readonly message: string;
  readonly hold?: Hold | undefined;
}

const INCOMPLETE = 'it declares no traffic, or it changes too many routes or costly regular expressions';

/** Refuses a configuration with which objects would lose routes, unless the operator has accepted its digest. */
export class LossGuard {
  #digests: readonly string[] = [];

  /** @param onUncompared Called if a configuration passes, although not all of its routes were compared. */
  constructor(private readonly onUncompared: (cause: string) => void = () => undefined) {}

  /** Replaces the earlier digests. */
  accept(digests: readonly (string | undefined)[]): void {
    this.#digests = digests.filter((digest) => digest !== undefined).map(configPartOf);
  }

  accepts({ source }: SourcedConfig): boolean {
    return source !== undefined && this.#digests.length > 0 && this.#digests.includes(configDigest(source));
  }

  /** `next` runs the candidate. Never rejects. */
  async refusal(
    candidate: SourcedConfig,
    next: Iteration,
    previous: Iteration | undefined,
    signal: AbortSignal,
  ): Promise<Refusal | undefined> {
    if (this.accepts(candidate)) return undefined;
    try {
      const loss = await lossOf(next, previous, signal, () => this.onUncompared(INCOMPLETE));
      // The operator may have accepted it meanwhile.
      if (loss === undefined || this.accepts(candidate)) return undefined;
      const { source } = candidate;
      return { message: loss.message, hold: source && { objects: loss.objects, digest: configDigest(source) } };
    } catch (error) {
      return { message: `its routes could not be compared: ${messageOf(error)}` };
    }
  }
}
