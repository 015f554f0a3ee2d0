import { Fragment } from 'preact';
import { ifAllowed } from '../access.ts';
import { partsOf } from './name-parts.ts';

interface NameProps {
  readonly text: string;
  /** Makes the name a link, for users who may open that page. */
  readonly href?: string;
}

/**
 * A name that wraps after separators if it is too long. In long tables, whose rows have one line, its middle is elided,
 * because related names often differ only at the end. The tooltip has the full name.
 */
export function Name({ text, href }: NameProps) {
  const [start, end] = partsOf(text);
  const parts =
    end === '' ? (
      text
    ) : (
      <>
        <span>
          <Breakable text={start} />
        </span>
        <span>
          <Breakable text={end} />
        </span>
      </>
    );
  // Without aria-label, screen readers would read the two parts as two words.
  if (href !== undefined && ifAllowed(href) !== undefined)
    return (
      <a class="name" href={href} title={text} aria-label={text}>
        {parts}
      </a>
    );
  return (
    <span class="name" title={text}>
      {parts}
    </span>
  );
}

/** Text whose lines may end after a separator, and not only after a space. */
export function Breakable({ text }: { text: string }) {
  return text.split(/(?<=[a-z\d][._-])(?=[^._\s-])/i).map((part, at) => (
    <Fragment key={at}>
      {part}
      <wbr />
    </Fragment>
  ));
}
