import type { ComponentChildren } from 'preact';
import { useId, useRef } from 'preact/hooks';

const DISTANCE = 6;

/**
 * An explanation that appears when the mouse or the focus is on its mark, and on a touch. `children` is the mark;
 * without it there is a small question mark.
 */
export function Hint({ text, children }: { text: string; children?: ComponentChildren }) {
  const id = useId();
  const mark = useRef<HTMLButtonElement>(null);
  const tip = useRef<HTMLSpanElement>(null);
  const show = (): void => {
    const element = tip.current!;
    if (element.matches(':popover-open')) return;
    element.showPopover();
    const at = mark.current!.getBoundingClientRect();
    const { width, height } = element.getBoundingClientRect();
    const left = Math.min(Math.max(DISTANCE, at.left + at.width / 2 - width / 2), innerWidth - width - DISTANCE);
    const isBelow = at.bottom + height + 2 * DISTANCE < innerHeight;
    element.style.left = `${left}px`;
    element.style.top = `${isBelow ? at.bottom + DISTANCE : at.top - height - DISTANCE}px`;
  };
  const hide = (): void => {
    if (tip.current?.matches(':popover-open') === true) tip.current.hidePopover();
  };
  return (
    <>
      <button
        ref={mark}
        type="button"
        class={children === undefined ? 'hint-mark' : 'hinted'}
        aria-label={children === undefined ? 'Explanation' : undefined}
        aria-describedby={id}
        onMouseEnter={show}
        onMouseLeave={hide}
        onFocus={show}
        onBlur={hide}
        onClick={show}
        onKeyDown={(event) => {
          if (event.key === 'Escape') hide();
        }}
      >
        {children ?? '?'}
      </button>
      <span ref={tip} id={id} role="tooltip" popover="manual" class="tip">
        {text}
      </span>
    </>
  );
}
