import { boundsIn } from '../../store/index.ts';
import { type Condition, numberLimits, timeLimits } from '../engine/bounds.ts';
import type { DuckThread } from '../engine/duck-thread.ts';
import type { ViewColumns } from '../engine/topic-view.ts';
import type { DescribedPart } from './parquet-rows.ts';

/** Exceeds the offset of each time zone. */
const DAY_MS = 86_400_000;
/** DuckDB skips so many parts on the disk in the time that it needs to compute the times of the conditions. */
const FEW_PARTS = 20;

/** Leaves out the parts whose bounds cannot meet the conditions. One remains, since the query needs a file for its columns. */
export async function partsMeeting(
  conditions: readonly Condition[],
  all: readonly DescribedPart[],
  { fields, names, synonyms }: ViewColumns,
  duck: DuckThread,
): Promise<readonly DescribedPart[]> {
  let parts = all;
  // The column of a renamed field has the values of two.
  for (const [field, type] of synonyms?.size ? [] : fields) {
    const own = conditions.filter(({ column }) => column === names.get(field)?.toLowerCase());
    if (own.length === 0 || field.includes('.')) continue;
    const keepWithin = (min: number, max: number, other: 'hasTexts' | 'hasNumbers'): void => {
      parts = parts.filter(({ description }) => {
        const bounds = boundsIn(description.shape, `value.${field}`);
        return bounds == null || bounds[other] || (bounds.max >= min && bounds.min <= max);
      });
    };
    if (type.kind === 'integer' || type.kind === 'double') keepWithin(...numberLimits(own), 'hasTexts');
    const areMany = parts.length > FEW_PARTS || parts.some(({ description }) => description.object !== undefined);
    if (type.kind !== 'timestamp' || !areMany) continue;
    const [fromMs, toMs] = await timeLimits(own, duck);
    const spareMs = type.isLocal && duck.timeType === 'timestamptz' ? DAY_MS : 1;
    keepWithin(fromMs - spareMs, toMs + spareMs, 'hasNumbers');
  }
  return parts.length > 0 ? parts : all.slice(-1);
}
