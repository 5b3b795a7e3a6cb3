// Works on many things, a few at a time. On the first failure it starts no more work and waits for what is running.

/**
 * Results in the order of `items`. Rejects with the first failure, or with the reason of `signal`, after all work that began has ended.
 * `stopped` is aborted by `signal` and by the first failure.
 */
export async function mapConcurrently<Item, Result>(
  items: readonly Item[],
  most: number,
  work: (item: Item, stopped: AbortSignal) => Promise<Result>,
  signal?: AbortSignal,
): Promise<Result[]> {
  const stop = new AbortController();
  const stopped = signal === undefined ? stop.signal : AbortSignal.any([signal, stop.signal]);
  const results = new Array<Result>(items.length);
  const failures: unknown[] = [];
  let next = 0;
  const lane = async (): Promise<void> => {
    while (next < items.length && failures.length === 0) {
      const index = next;
      next += 1;
      try {
        results[index] = await work(items[index]!, stopped);
      } catch (error) {
        failures.push(error);
        stop.abort(error);
      }
    }
  };
  await Promise.all(Array.from({ length: Math.min(most, items.length) }, lane));
  if (failures.length === 0) return results;
  signal?.throwIfAborted();
  throw failures[0];
}

/** Yields each item with its result, in order, while the work on up to `ahead` later items has begun. None is under way when it has ended. */
export async function* mapAhead<Item, Result>(
  items: AsyncIterable<Item>,
  ahead: number,
  work: (item: Item) => Promise<Result>,
): AsyncGenerator<readonly [Item, Result]> {
  const begun: (readonly [Item, Promise<PromiseSettledResult<Result>[]>])[] = [];
  async function next(): Promise<readonly [Item, Result]> {
    const [item, settling] = begun.shift()!;
    const [result] = await settling;
    if (result!.status === 'rejected') throw result!.reason;
    return [item, result!.value];
  }
  try {
    for await (const item of items)
      if (begun.push([item, Promise.allSettled([work(item)])]) > ahead) yield await next();
    while (begun.length > 0) yield await next();
  } finally {
    await Promise.all(begun.map(([, settling]) => settling));
  }
}
