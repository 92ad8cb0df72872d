import { createHmac, randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { HttpSettings } from '../config/render-config.js';
import { CredentialsError } from './fetch-text.js';

const PRINTABLE = /^[\x20-\x7e]{1,8192}$/;

/**
 * Credentials by origin, from files that the configuration names in a directory which the operator gives. Read for each
 * request, since a mounted Secret changes in place. Nobody but the request sees them.
 */
export class Credentials {
  /** Digests go into messages and memory of the render thread: without this key nobody can try values against them. */
  readonly #key = randomBytes(32);

  constructor(
    private readonly directory: string,
    private readonly settings: HttpSettings,
  ) {}

  /** Value of the header Authorization; undefined for an origin without one. Throws CredentialsError. */
  of(origin: string): string | undefined {
    const file = this.settings.origins[origin]?.credentials;
    if (file === undefined) return undefined;
    const value = this.#read(file).trim();
    if (!PRINTABLE.test(value)) throw new CredentialsError(`its credentials (${file}) are not a valid header value`);
    return value;
  }

  /** Tells credentials from others; '' for none. Throws CredentialsError. */
  digest(origin: string): string {
    const value = this.of(origin);
    return value === undefined ? '' : createHmac('sha256', this.#key).update(value).digest('hex');
  }

  #read(file: string): string {
    try {
      return readFileSync(join(this.directory, file), 'utf8');
    } catch (error) {
      const { code = 'unreadable' } = error as { readonly code?: string };
      throw new CredentialsError(`its credentials (${file}) can't be read from ${this.directory}: ${code}`);
    }
  }
}
