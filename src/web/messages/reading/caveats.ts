import { type Gap, gapWarnings } from '../../scan/index.ts';
import type { Place } from './place.ts';

/** The members of an answer that say what it lacks. Each is absent if it would be empty. */
export interface Caveats {
  readonly gaps?: readonly Gap[];
  readonly warnings?: readonly string[];
}

export function caveatsOf(topic: string, { gaps }: Pick<Place, 'gaps'>): Caveats {
  const warnings = gapWarnings(topic, gaps);
  return { ...(gaps.length > 0 && { gaps }), ...(warnings.length > 0 && { warnings }) };
}
