import type { ComponentChildren } from 'preact';
import { useEffect } from 'preact/hooks';
import { href } from '../navigation.ts';

interface PageProps {
  readonly title: string;
  /** The parent views, with their paths. */
  readonly above?: readonly (readonly [title: string, path: readonly string[]])[];
  /** Beside the title, such as badges. */
  readonly more?: ComponentChildren;
  readonly actions?: ComponentChildren;
  readonly children: ComponentChildren;
}

/** The frame of every view: its title (also for the browser tab), breadcrumbs and actions. */
export function Page({ title, above = [], more, actions, children }: PageProps) {
  useEffect(() => {
    document.title = `${title} – Chronik`;
  }, [title]);
  return (
    <>
      <header class="page-header">
        <div>
          {above.length > 0 && (
            <nav aria-label="Above this page" class="above">
              {above.map(([name, path]) => (
                <a key={name} href={href(path)}>
                  {name}
                </a>
              ))}
            </nav>
          )}
          <h1>
            {title}
            {more}
          </h1>
        </div>
        <div class="actions">{actions}</div>
      </header>
      {children}
    </>
  );
}

export function Section({
  title,
  actions,
  children,
}: {
  title: ComponentChildren;
  actions?: ComponentChildren;
  children: ComponentChildren;
}) {
  return (
    <section class="panel">
      <header>
        <h2>{title}</h2>
        <div class="actions">{actions}</div>
      </header>
      {children}
    </section>
  );
}

/** A few important figures side by side. */
export function Stats({ items }: { items: readonly (readonly [name: string, value: ComponentChildren])[] }) {
  return (
    <dl class="stats">
      {items.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}
