/** Synchronous work that yields wherever its caller may pause it. */
export type Pausable<T> = Generator<void, T, void>;

export function runToEnd<T>(work: Pausable<T>): T {
  for (;;) {
    const step = work.next();
    if (step.done === true) return step.value;
  }
}

/** Like `Array.prototype.some`. */
export function* some<T>(items: Iterable<T>, test: (item: T) => boolean): Pausable<boolean> {
  for (const item of items) {
    if (test(item)) return true;
    yield;
  }
  return false;
}
