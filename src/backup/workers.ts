/** Processes `items`, `count` at a time. After a failure, starts no more and waits for the running ones. */
export async function inParallel<Item>(
  count: number,
  items: Iterable<Item>,
  work: (item: Item, worker: number) => Promise<void>,
): Promise<void> {
  const iterator = items[Symbol.iterator]();
  const failures: unknown[] = [];
  const workers = Array.from({ length: count }, async (_, worker) => {
    for (let next = iterator.next(); next.done !== true && failures.length === 0; next = iterator.next()) {
      try {
        await work(next.value, worker);
      } catch (error) {
        failures.push(error);
      }
    }
  });
  await Promise.all(workers);
  if (failures.length > 0) throw failures[0];
}
