export const PARTITIONS_ERROR = 'Enter numbers such as 0,2,5-7.';

/** Parses `0,2,5-7`; undefined means all partitions. */
export function partitionList(text: string): number[] | undefined | 'bad' {
  if (text.trim() === '') return undefined;
  const partitions: number[] = [];
  for (const part of text.split(',')) {
    const match = /^(\d{1,6})(?:\s*-\s*(\d{1,6}))?$/.exec(part.trim());
    const [first, last] = [Number(match?.[1]), Number(match?.[2] ?? match?.[1])];
    if (!(first <= last)) return 'bad';
    for (let each = first; each <= last; each++) partitions.push(each);
  }
  return partitions;
}
