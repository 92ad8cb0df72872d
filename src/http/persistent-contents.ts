import * as z from 'zod';
import type { WatchedUrl } from './watched-url.js';

/** Keeps a JSON value for later processes. */
export interface PersistentStore {
  /** Undefined if nothing is stored, or it cannot be read now. Never rejects. */
  read(): Promise<unknown>;
  write(value: unknown): void;
}

/** An entry without a text records that the URL has never answered, so that no later start waits for it. */
const ENTRY = z.object({ key: z.string(), authority: z.string(), text: z.string().optional() });
const RECORD = z.object({ contents: z.array(ENTRY) });

type Entry = z.infer<typeof ENTRY>;

/** The accepted contents of the URLs that templates read with `persistent: true`. */
export class PersistentContents {
  #loading: Promise<void> | undefined;
  #entries: readonly Entry[] | undefined;

  constructor(private readonly store: PersistentStore) {}

  /** Reads the store once. A record in an unknown format counts as empty. */
  load(): Promise<void> {
    return (this.#loading ??= this.store.read().then((stored) => {
      this.#entries = RECORD.safeParse(stored).data?.contents ?? [];
    }));
  }

  get isLoaded(): boolean {
    return this.#entries !== undefined;
  }

  contentOf(key: string): Omit<Entry, 'key'> | undefined {
    const entry = this.#entries?.find((one) => one.key === key);
    return entry && { authority: entry.authority, text: entry.text };
  }

  save(urls: readonly WatchedUrl[]): void {
    this.#entries = urls.map(({ need, accepted }) => ({
      key: need.key,
      authority: accepted?.authority ?? '',
      text: accepted?.text,
    }));
    this.store.write({ contents: this.#entries });
  }
}
