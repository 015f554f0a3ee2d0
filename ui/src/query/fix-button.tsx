import { hintFor } from '../../../src/web/search/advice/hints.ts';
import { Button } from '../components/index.ts';
import type { FindKind } from './syntax.ts';

/** Offers the correction that the server's error names for a refused query. */
export function FixButton({ text, onFix }: { text: string; onFix: (text: string, kind: FindKind) => void }) {
  const fix = hintFor(text, 'q')?.fix;
  return fix === undefined ? null : <Button onClick={() => onFix(fix.text, fix.kind)}>{fix.label}</Button>;
}
