import type { ComponentChildren } from 'preact';
import { useEffect, useId, useRef, useState } from 'preact/hooks';
import { Notice } from './notice.tsx';

interface DialogProps {
  readonly title: string;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
  readonly isWide?: boolean;
}

/**
 * A modal dialog. The browser keeps the focus inside, closes it with Escape and gives the focus back. After typing in a
 * text area, that takes Escape twice.
 */
export function Dialog({ title, onClose, children, isWide = false }: DialogProps) {
  const element = useRef<HTMLDialogElement>(null);
  const heading = useId();
  const [typed, setTyped] = useState<'nothing' | 'text' | 'warned'>('nothing');
  const onCancel = (event: Event): void => {
    if (typed !== 'text' || event.target !== element.current) return;
    event.preventDefault();
    setTyped('warned');
  };
  useEffect(() => {
    element.current!.showModal();
    // The browser would focus the close button first.
    element.current!.querySelector<HTMLElement>('form :is(input, select, textarea)')?.focus();
  }, []);
  return (
    <dialog
      ref={element}
      aria-labelledby={heading}
      class={isWide ? 'wide' : ''}
      onClose={onClose}
      onCancel={onCancel}
      onInput={({ target }) => target instanceof HTMLTextAreaElement && setTyped('text')}
    >
      <header>
        <h2 id={heading}>{title}</h2>
        <button type="button" class="quiet" aria-label="Close" onClick={() => element.current!.close()}>
          ✕
        </button>
      </header>
      {typed === 'warned' && <Notice tone="warn">Press Escape again to discard what you have typed.</Notice>}
      {children}
    </dialog>
  );
}
