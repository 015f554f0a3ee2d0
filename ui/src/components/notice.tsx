import type { ComponentChildren } from 'preact';
import { permissionIn } from '../permission-words.ts';
import { Button } from './button.tsx';
import { Grant } from './refusal.tsx';

export function Notice({ tone = 'plain', children }: { tone?: 'plain' | 'warn' | 'bad'; children: ComponentChildren }) {
  return (
    <div class={`notice ${tone}`} role={tone === 'bad' ? 'alert' : 'status'}>
      {children}
    </div>
  );
}

export function ErrorNotice({
  error,
  onRetry,
  children,
}: {
  error: Error;
  onRetry?: () => void;
  children?: ComponentChildren;
}) {
  const message = error.message.replace(/ \(\w+_AUTHORIZATION_FAILED\)$/, '');
  const permission = permissionIn(message);
  return (
    <Notice tone="bad">
      <span>{message}</span>
      {permission !== undefined && <Grant permission={permission} />}
      {permission === undefined && onRetry !== undefined && <Button onClick={onRetry}>Try again</Button>}
      {children}
    </Notice>
  );
}

/** Shown instead of an empty list, to say why it is empty and what to do. */
export function Empty({ children }: { children: ComponentChildren }) {
  return <div class="empty">{children}</div>;
}

/** Shown instead of the result of a held place. */
export function HeldQuery() {
  return <Notice>This link may come from another website, so its query has not run. Check it, then submit it.</Notice>;
}
