/** Says a problem when it is new or has changed, not each time that it is met. */
export class LogDeduplicator {
  readonly #said = new Map<string, string>();

  /** Whether `what` of `topic` is news. */
  isNews(topic: string, what: string): boolean {
    if (this.#said.get(topic) === what) return false;
    this.#said.set(topic, what);
    return true;
  }

  /** What was said of the topic last, while it is not over. */
  standing(topic: string): string | undefined {
    return this.#said.get(topic);
  }

  /** The topic's problem is over. Whether there was one. */
  over(topic: string): boolean {
    return this.#said.delete(topic);
  }
}
