/** UTF-8, or UTF-16 with a byte order mark, as Windows PowerShell writes it and kubectl reads it. Throws on damaged text. */
export function decodeText(bytes: Buffer): string {
  const encoding = { fffe: 'utf-16le', feff: 'utf-16be' }[bytes.toString('hex', 0, 2)] ?? 'utf-8';
  return new TextDecoder(encoding, { fatal: true }).decode(bytes);
}
