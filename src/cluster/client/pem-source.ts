import { readFileSync } from 'node:fs';

/** A certificate or key that a kubeconfig gives as a file or as base64. The file wins. */
export function readPem(file: string | undefined, data: string | undefined): Buffer | undefined {
  if (file !== undefined) return readFileSync(file);
  return data === undefined ? undefined : Buffer.from(data, 'base64');
}
