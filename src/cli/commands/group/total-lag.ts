/** The line below a group's partitions. The total covers only the partitions whose lag is known. */
export function totalLagText(totalLag: number | null, offsets: readonly { readonly lag: number | null }[]): string {
  if (totalLag === null) return 'total lag unknown';
  const known = offsets.filter(({ lag }) => lag !== null).length;
  const part = known < offsets.length ? `${known} of ` : '';
  return `total lag ${totalLag} in ${part}${offsets.length} partition${offsets.length === 1 ? '' : 's'}`;
}
