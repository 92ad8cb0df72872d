/** Runs the job for each of the list, at most so many at once. Rejects with the first error, when those begun have ended. */
export async function inPool<T>(list: readonly T[], atOnce: number, job: (one: T) => Promise<void>): Promise<void> {
  const left = list[Symbol.iterator]();
  const work = async (): Promise<void> => {
    for (const one of { [Symbol.iterator]: () => left }) await job(one);
  };
  const ended = await Promise.allSettled(Array.from({ length: Math.min(atOnce, list.length) }, work));
  const failed = ended.find((end): end is PromiseRejectedResult => end.status === 'rejected');
  if (failed !== undefined) throw failed.reason;
}
