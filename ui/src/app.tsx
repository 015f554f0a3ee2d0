import { useComputed } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { useEffect, useErrorBoundary, useRef, useState } from 'preact/hooks';
import { access, lacking, needsOfPage, resourcesOf, useAccess } from './access.ts';
import { Account } from './account.tsx';
import { ErrorNotice, Notice } from './components/notice.tsx';
import { Page } from './components/page.tsx';
import { Refusal } from './components/refusal.tsx';
import { Timestamp } from './components/timestamp.tsx';
import { Toasts } from './components/toast.tsx';
import { Icon } from './icons.tsx';
import { useViewStart } from './kept.ts';
import { lazy } from './lazy.tsx';
import { outdatedMs } from './load.ts';
import { href, place } from './navigation.ts';
import { offeredPages, pages } from './pages/index.ts';
import { Palette } from './palette.tsx';
import { theme, timeZone } from './preferences.ts';
import { ReadOnlyNote } from './read-only-note.tsx';
import { pending } from './request.ts';

const THEMES = { system: 'automatic', light: 'light', dark: 'dark' } as const;
const NEXT_THEME = { system: 'light', light: 'dark', dark: 'system' } as const;

const views = new Map(pages.map((page) => [page.path, lazy(page.load)]));

/** The first segment of the view's URL. Users begin at the first page that they may see. */
const currentPage = (): string => place.value.path[0] ?? offeredPages()[0]!.path;

// Preloads the current page while the frame renders. A failure is reported when the page is shown.
pages
  .find(({ path }) => path === currentPage())
  ?.load()
  .catch(() => {});

export function App() {
  const current = useComputed(currentPage).value;
  const View = views.get(current);
  const [isJumping, setJumping] = useState(false);
  useViewStart();
  const isKnown = useAccess();
  useEffect(() => {
    const onKeyDown = (event: KeyboardEvent): void => {
      const isJump = event.key.toLowerCase() === 'k' && (event.ctrlKey || event.metaKey);
      const isTyping = (event.target as Element).matches('input, textarea, select, [contenteditable]');
      const filter = document.querySelector<HTMLElement>('main :is(input[type="search"], .query-field input)');
      if (isJump && !event.shiftKey && !event.altKey) setJumping(true);
      else if (event.key === '/' && !isTyping && filter !== null) filter.focus();
      else return;
      event.preventDefault();
    };
    addEventListener('keydown', onKeyDown);
    return () => removeEventListener('keydown', onKeyDown);
  }, []);
  return (
    <>
      <button type="button" class="skip" onClick={() => document.getElementById('main')!.focus()}>
        Skip to content
      </button>
      <header class="side">
        <a class="brand" href={href([])}>
          <Logo />
          Chronik
        </a>
        <button type="button" class="jump" aria-keyshortcuts="Control+K" onClick={() => setJumping(true)}>
          <Icon name="search" />
          <span>Go to…</span>
          <kbd>Ctrl K</kbd>
        </button>
        <button type="button" class="quiet menu-button" aria-label="Menu" popovertarget="navigation">
          <Icon name="menu" />
        </button>
        <Navigation current={current} />
      </header>
      <main id="main" tabIndex={-1} class={outdatedMs.value === undefined ? '' : 'outdated'}>
        {pending.value > 0 && <div class="loading" aria-hidden="true" />}
        <ReadOnlyNote />
        {outdatedMs.value !== undefined && (
          <Notice tone="warn">
            <span>
              This page is not current: it shows an answer from <Timestamp ms={outdatedMs.value} />.
            </span>
          </Notice>
        )}
        {View === undefined ? (
          <p class="empty">
            There is no page with this address. <a href={href([])}>Go to the first page</a>
          </p>
        ) : (
          isKnown && (
            <Guarded key={current}>
              <Permitted page={current}>
                <View key={JSON.stringify(place.value.path)} />
              </Permitted>
            </Guarded>
          )
        )}
      </main>
      {isJumping && <Palette onClose={() => setJumping(false)} />}
      <Toasts />
    </>
  );
}

/** Names the missing permission instead of a view that would only be refused. */
function Permitted({ page, children }: { page: string; children: ComponentChildren }) {
  const { topic, group } = resourcesOf(place.value);
  const lacks =
    lacking(topic === undefined ? [] : 'Describe topic') ??
    lacking(group === undefined ? [] : 'Describe group') ??
    lacking(needsOfPage(page));
  if (lacks === undefined) return children;
  return (
    <Page title={topic ?? group ?? pages.find(({ path }) => path === page)!.title}>
      <Refusal lacks={lacks} />
    </Page>
  );
}

/** An error boundary. A page that fails to render would fail again with each response. */
function Guarded({ children }: { children: ComponentChildren }) {
  const [error, retry] = useErrorBoundary((failure) => reportError(failure));
  useEffect(() => retry(), [place.value]);
  return error === undefined ? children : <ErrorNotice error={error} onRetry={retry} />;
}

/** The navigation, beside the page or, on narrow screens, behind the menu button. */
function Navigation({ current }: { current: string }) {
  const element = useRef<HTMLDivElement>(null);
  const address = place.value;
  // Closes whenever another view is shown.
  useEffect(() => {
    if (element.current!.matches(':popover-open')) element.current!.hidePopover();
  }, [address]);
  return (
    <div ref={element} id="navigation" popover="auto" class="navigation">
      <nav aria-label="Pages">
        <ul>
          {(access.value === undefined ? [] : offeredPages()).map(({ path, title }) => (
            <li key={path}>
              <a href={href([path])} aria-current={path === current ? 'page' : undefined}>
                <Icon name={path} />
                {title}
              </a>
            </li>
          ))}
        </ul>
      </nav>
      <div class="preferences">
        <button type="button" class="quiet" onClick={() => (theme.value = NEXT_THEME[theme.value])}>
          <Icon name={theme.value} />
          Theme: {THEMES[theme.value]}
        </button>
        <button
          type="button"
          class="quiet"
          onClick={() => (timeZone.value = timeZone.value === 'utc' ? 'local' : 'utc')}
        >
          <Icon name="clock" />
          Times: {timeZone.value === 'utc' ? 'UTC' : 'local'}
        </button>
      </div>
      <Account />
    </div>
  );
}

export function Logo() {
  return (
    <svg class="logo" viewBox="0 0 16 16" aria-hidden="true">
      <rect width="16" height="16" rx="3.5" />
      <path d="M4 5h8M4 8h6M4 11h8" />
    </svg>
  );
}
