import type { ComponentChildren } from 'preact';
import { useEffect, useId, useRef } from 'preact/hooks';

interface DialogProps {
  readonly title: string;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
  readonly isWide?: boolean;
}

/** A modal dialog. The browser keeps the focus inside, closes it with Escape and gives the focus back. */
export function Dialog({ title, onClose, children, isWide = false }: DialogProps) {
  const element = useRef<HTMLDialogElement>(null);
  const heading = useId();
  useEffect(() => {
    element.current!.showModal();
    // The browser would focus the close button first.
    element.current!.querySelector<HTMLElement>('form :is(input, select, textarea)')?.focus();
  }, []);
  return (
    <dialog ref={element} aria-labelledby={heading} class={isWide ? 'wide' : ''} onClose={onClose}>
      <header>
        <h2 id={heading}>{title}</h2>
        <button type="button" class="quiet" aria-label="Close" onClick={() => element.current!.close()}>
          ✕
        </button>
      </header>
      {children}
    </dialog>
  );
}
