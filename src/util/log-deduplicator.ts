/** Remembers the current problem of each topic, so that it is logged only when it appears or changes. */
export class LogDeduplicator {
  readonly #problems = new Map<string, string>();

  /** Records the problem, and returns whether it differs from the topic's previous one. */
  isNew(topic: string, problem: string): boolean {
    if (this.#problems.get(topic) === problem) return false;
    this.#problems.set(topic, problem);
    return true;
  }

  /** The topic's current problem. */
  current(topic: string): string | undefined {
    return this.#problems.get(topic);
  }

  /** Clears the topic's problem, and returns whether there was one. */
  clear(topic: string): boolean {
    return this.#problems.delete(topic);
  }
}
