/**
 * Yields the sources in order, and prefetches the first piece of the next `ahead` ones. Otherwise each of many small
 * partitions would add the latency of several requests.
 */
export function* readAhead<Piece>(
  sources: readonly (() => AsyncGenerator<Piece, void>)[],
  ahead: number,
): Generator<AsyncIterable<Piece>, void> {
  const open: AsyncGenerator<Piece, void>[] = [];
  const started: AsyncIterable<Piece>[] = [];
  try {
    for (let index = 0; index < sources.length; index++) {
      while (started.length < Math.min(sources.length, index + 1 + ahead)) {
        const pieces = sources[started.length]!();
        open.push(pieces);
        started.push(withFirst(pieces, pieces.next()));
      }
      yield started[index]!;
    }
  } finally {
    for (const pieces of open) pieces.return().catch(() => {});
  }
}

function withFirst<Piece>(
  pieces: AsyncGenerator<Piece, void>,
  first: Promise<IteratorResult<Piece, void>>,
): AsyncIterable<Piece> {
  // A failure is thrown only when this source is read.
  first.catch(() => {});
  return (async function* () {
    const { done, value } = await first;
    if (done === true) return;
    yield value;
    yield* pieces;
  })();
}
