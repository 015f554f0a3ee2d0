import { formatBytes } from '../../format.ts';
import type { Member } from './types.ts';

/** Disk usage from which a disk needs attention. */
const FULL = 0.85;

/** How full the disk of a node is. */
export function Disk({ member: { diskBytes, diskFreeBytes } }: { member: Member }) {
  if (diskBytes === null || diskFreeBytes === null) return <>–</>;
  const used = diskBytes - diskFreeBytes;
  const share = used / diskBytes;
  return (
    <span class={share > FULL ? 'disk full' : 'disk'} title={`${formatBytes(used)} of ${formatBytes(diskBytes)} used`}>
      <span class="meter" aria-hidden="true">
        <span style={{ width: `${Math.round(share * 100)}%` }} />
      </span>
      {Math.round(share * 100)} %
    </span>
  );
}

export function topicBytesOf({ logBytes, indexBytes }: Member): number | null {
  return logBytes === null ? null : logBytes + (indexBytes ?? 0);
}
