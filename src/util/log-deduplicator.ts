/** Remembers the current problem of each topic, so that it is logged only when it appears or changes. */
export class LogDeduplicator {
  readonly #said = new Map<string, string>();

  /** Records the problem, and returns whether it differs from the topic's previous one. */
  isNews(topic: string, what: string): boolean {
    if (this.#said.get(topic) === what) return false;
    this.#said.set(topic, what);
    return true;
  }

  /** The topic's current problem. */
  standing(topic: string): string | undefined {
    return this.#said.get(topic);
  }

  /** Clears the topic's problem, and returns whether there was one. */
  over(topic: string): boolean {
    return this.#said.delete(topic);
  }
}
