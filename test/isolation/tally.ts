/** Counts what a run did, so that its report shows that the properties had something to check. */
export class Tally {
  readonly #counts = new Map<string, number>();

  add(name: string, count = 1): void {
    this.#counts.set(name, this.count(name) + count);
  }

  count(name: string): number {
    return this.#counts.get(name) ?? 0;
  }

  toString(): string {
    const names = [...this.#counts.keys()].sort();
    return names.map((name) => `${String(this.count(name)).padStart(9)}  ${name}`).join('\n');
  }
}
