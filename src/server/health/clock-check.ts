import { type Clock, nodesText, roughly } from '../../base/index.ts';

const OFFSET_MS_MAX = 10_000;

/**
 * Says how the wall clock differs from those of most `peers` that answer; undefined if it does not. Of two nodes, both
 * are named, since neither can tell which is right. `timeOf` returns undefined without an answer.
 */
export async function compareClock(
  clock: Pick<Clock, 'wallMs'>,
  peers: readonly number[],
  timeOf: (peer: number) => Promise<number | undefined>,
): Promise<string | undefined> {
  const measured = await Promise.all(
    peers.map(async (peer) => {
      const askedMs = clock.wallMs();
      const theirMs = await timeOf(peer);
      if (theirMs === undefined) return [];
      // The peer has read its clock at some moment of the call, so a slow call is no offset.
      return [{ peer, aheadMs: Math.max(askedMs, Math.min(theirMs, clock.wallMs())) - theirMs }];
    }),
  );
  const offsets = measured.flat();
  const differing = offsets.filter(({ aheadMs }) => Math.abs(aheadMs) > OFFSET_MS_MAX);
  if (2 * differing.length <= offsets.length) return undefined;
  const { aheadMs } = differing[0]!;
  const alike = differing.filter((each) => Math.abs(each.aheadMs - aheadMs) <= OFFSET_MS_MAX).map(({ peer }) => peer);
  return `${roughly(Math.abs(aheadMs))} ${aheadMs > 0 ? 'ahead of' : 'behind'} ${nodesText(alike)}`;
}
