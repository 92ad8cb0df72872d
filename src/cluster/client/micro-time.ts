/** A time, by default the current one, as a Kubernetes MicroTime. */
export function microTime(epochMs: number = Date.now()): string {
  return new Date(epochMs).toISOString().replace('Z', '000Z');
}
