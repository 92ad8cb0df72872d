import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';

/** What takes the place of bytes that are not text. */
export const REPLACEMENT = '\ufffd';

/** Decodes as kubectl does: UTF-8, or UTF-16 with a byte order mark. */
export function decodeText(bytes: Buffer): string {
  return legacyHookDecode(bytes, 'utf-8');
}
