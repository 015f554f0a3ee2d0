import type { ComponentChildren } from 'preact';
import { ifAllowed, mayChange, type Needs } from '../access.ts';

interface ButtonProps {
  readonly children: ComponentChildren;
  readonly onClick?: (() => unknown) | undefined;
  readonly kind?: 'primary' | 'plain' | 'quiet' | 'danger';
  readonly type?: 'button' | 'submit';
  readonly disabled?: boolean | undefined;
  /** Whether the button's action is still running. */
  readonly isBusy?: boolean | undefined;
  /** For a button whose content is a symbol. */
  readonly label?: string;
  /** For a change: the button is not shown to users who may not make it. */
  readonly needs?: Needs;
}

export function Button({
  children,
  onClick,
  kind = 'plain',
  type = 'button',
  disabled,
  isBusy,
  label,
  needs,
}: ButtonProps) {
  if (!mayChange(needs)) return null;
  return (
    <button
      type={type}
      class={kind}
      disabled={disabled === true || isBusy === true}
      aria-busy={isBusy}
      aria-label={label}
      title={label}
      onClick={() => void onClick?.()}
    >
      {children}
    </button>
  );
}

/** A link that looks like a button: it leads to another view instead of doing something. */
export function LinkButton({
  children,
  to,
  kind = 'plain',
}: {
  children: ComponentChildren;
  to: string;
  kind?: string;
}) {
  if (ifAllowed(to) === undefined) return null;
  return (
    <a class={`button ${kind}`} href={to}>
      {children}
    </a>
  );
}
