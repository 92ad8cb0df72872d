/** The time now as Kubernetes' MicroTime. */
export function microTime(): string {
  return new Date().toISOString().replace('Z', '000Z');
}
