import { deltaOf } from '../stream/delta.js';
import { digestWithoutPods } from './endpoint-churn.js';
import { packPart, unpackedPart } from './published-occurrence.js';

/** Followers that are at different publications ask for different deltas. */
const MAX_DELTAS = 4;

/** A leader's copy of one part. It is packed only when a Secret or a follower needs the whole of it. */
export class PublishedPart {
  /** Until it is packed. */
  #bytes: Buffer | undefined;
  #packing: Promise<Buffer> | undefined;
  #size: number;
  #digestWithoutPods: string | undefined;
  /** By the digests of their bases. */
  readonly #deltas = new Map<string, Promise<Buffer>>();

  constructor(
    readonly digest: string,
    bytes: Buffer,
  ) {
    this.#bytes = bytes;
    this.#size = bytes.length;
  }

  /** The memory that it holds, in bytes. */
  get size(): number {
    return this.#size;
  }

  get digestWithoutPods(): string {
    return (this.#digestWithoutPods ??= digestWithoutPods(this.#bytes ?? Buffer.alloc(0), this.digest));
  }

  packed(): Promise<Buffer> {
    return (this.#packing ??= this.#pack());
  }

  /** The smaller of the packed part and its delta from the concatenation of other parts. */
  async from(bases: readonly PublishedPart[]): Promise<Buffer> {
    const key = bases.map(({ digest }) => digest).join();
    if (!this.#deltas.has(key) && this.#deltas.size >= MAX_DELTAS) return this.packed();
    return this.#deltas.getOrInsertComputed(key, () => this.#deltaFrom(bases));
  }

  async #deltaFrom(bases: readonly PublishedPart[]): Promise<Buffer> {
    const [own, ...others] = await Promise.all([this, ...bases].map((part) => part.#unpacked()));
    const target = own as Buffer;
    const delta = deltaOf(Buffer.concat(others), target);
    // Text packs to about an eighth.
    if (delta.length < target.length / 8) return delta;
    const packed = await this.packed();
    return delta.length < packed.length ? delta : packed;
  }

  async #unpacked(): Promise<Buffer> {
    return this.#bytes ?? unpackedPart(await this.packed());
  }

  async #pack(): Promise<Buffer> {
    const bytes = this.#bytes as Buffer;
    const packing = packPart(bytes);
    // The thread pool compresses while this thread hashes.
    this.#digestWithoutPods ??= digestWithoutPods(bytes, this.digest);
    const packed = await packing;
    this.#bytes = undefined;
    this.#size = packed.length;
    return packed;
  }
}
