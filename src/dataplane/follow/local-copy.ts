import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Logger } from 'pino';
import { LogDeduplicator } from '../../util/log-deduplicator.js';
import { messageOf } from '../../util/system-error.js';
import { indexText, type OccurrenceIndex, parseIndex } from '../publish/published-occurrence.js';
import { parseAccess, type StreamAccess } from '../stream/credentials.js';

const INDEX = 'index.json';
const ACCESS = 'stream.json';

/**
 * What a follower has received, kept in OUTPUT/.received for its next start. It then needs no API server to connect, and
 * does not return to Secrets that are behind. Deltas are applied to these parts. A file that is missing or damaged is fetched again.
 */
export class LocalCopy {
  readonly #directory: string;
  readonly #logged = new LogDeduplicator();

  constructor(
    output: string,
    private readonly log: Pick<Logger, 'warn'>,
  ) {
    this.#directory = join(output, '.received');
  }

  readAccess(): StreamAccess | undefined {
    return parseAccess(this.#read(ACCESS)?.toString() ?? '');
  }

  readIndex(): OccurrenceIndex | undefined {
    try {
      return parseIndex(this.#read(INDEX)?.toString() ?? '');
    } catch {
      return undefined;
    }
  }

  readPart(digest: string): Buffer | undefined {
    return this.#read(digest);
  }

  saveAccess(access: StreamAccess): void {
    this.#attempt(() => this.#write(ACCESS, JSON.stringify(access)));
  }

  /** It need not be packed. */
  savePart(digest: string, part: Buffer): void {
    this.#attempt(() => this.#write(digest, part));
  }

  /** Also removes the parts of other occurrences. */
  saveIndex(index: OccurrenceIndex): void {
    const kept = new Set([INDEX, ACCESS, ...index.parts]);
    this.#attempt(() => {
      this.#write(INDEX, indexText(index));
      for (const name of readdirSync(this.#directory)) {
        if (!kept.has(name)) rmSync(join(this.#directory, name));
      }
    });
  }

  #read(name: string): Buffer | undefined {
    try {
      return readFileSync(join(this.#directory, name));
    } catch {
      return undefined;
    }
  }

  #write(name: string, content: string | Buffer): void {
    const staged = join(this.#directory, 'staged');
    mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
    writeFileSync(staged, content, { mode: 0o600 });
    renameSync(staged, join(this.#directory, name));
  }

  #attempt(write: () => void): void {
    try {
      write();
    } catch (error) {
      const problem = messageOf(error);
      const effect = 'after a restart, this follower needs the API server';
      if (this.#logged.isNew('write', problem)) this.log.warn({ problem, effect }, 'cannot keep what was received');
    }
  }
}
