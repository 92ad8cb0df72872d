/** The current time as a Kubernetes MicroTime. */
export function microTime(): string {
  return new Date().toISOString().replace('Z', '000Z');
}
