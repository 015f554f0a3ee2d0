import { ifAllowed } from '../../access.ts';
import { href } from '../../navigation.ts';

export interface Problem {
  readonly tone: 'bad' | 'warn';
  readonly text: string;
  readonly advice: string;
  readonly count?: number;
  readonly path: readonly string[];
  readonly query?: Readonly<Record<string, string | boolean>>;
}

export function Problems({ problems }: { problems: readonly Problem[] }) {
  if (problems.length === 0) return null;
  return (
    <ul class="problems" aria-label="Problems">
      {problems.map(({ tone, text, advice, path, query }) => (
        <li key={text} class={`notice ${tone}`}>
          <span>
            <strong>{text}.</strong> {advice}
          </span>
          {ifAllowed(href(path)) !== undefined && (
            <a href={href(path, query)} aria-label={`Show: ${text}`}>
              Show
            </a>
          )}
        </li>
      ))}
    </ul>
  );
}
