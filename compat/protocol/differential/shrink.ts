/** Removes ever smaller runs of steps while `stillFails` holds. The last step, which shows the failure, stays. */
export async function shrink<Step>(
  steps: readonly Step[],
  stillFails: (steps: readonly Step[]) => Promise<boolean>,
): Promise<readonly Step[]> {
  let kept = steps;
  for (let size = steps.length; size > 1;) {
    size = Math.ceil(Math.min(size, kept.length) / 2);
    for (let end = kept.length - 1; end > 0; end -= size) {
      const shorter = [...kept.slice(0, Math.max(0, end - size)), ...kept.slice(end)];
      if (await stillFails(shorter)) kept = shorter;
    }
  }
  return kept;
}
