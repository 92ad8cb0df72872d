/** How long a connection that was open before a change took effect may still get the earlier rules. */
export const GRACE_MS = 5_000;

/** Which steps the histories of a batch have stored, and when HAProxy ran them. */
export class Timeline {
  /** The newest step that is stored. */
  stored = 0;
  readonly #applied: { readonly step: number; readonly at: number }[] = [];

  /** HAProxy runs everything that is stored. */
  markApplied(): void {
    this.#applied.push({ step: this.stored, at: performance.now() });
  }

  /** The newest step that HAProxy has been running for at least `ms`. */
  applied(ms = 0): number {
    const since = performance.now() - ms;
    return this.#applied.findLast(({ at }) => at <= since)?.step ?? 0;
  }
}
