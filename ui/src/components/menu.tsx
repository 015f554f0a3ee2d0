import type { ComponentChildren } from 'preact';
import { useId, useRef } from 'preact/hooks';
import { mayChange, type Needs } from '../access.ts';

export interface MenuItem {
  readonly title: string;
  readonly onClick: () => void;
  readonly isDangerous?: boolean;
  /** For a change: the item is not shown to users who may not make it. */
  readonly needs?: Needs;
}

interface MenuProps {
  readonly title: ComponentChildren;
  readonly items: readonly MenuItem[];
  /** The default permissions for items without their own. */
  readonly needs?: Needs;
}

const DISTANCE = 4;

/** A menu of infrequent actions. Hidden if the user may use none of them. */
export function Menu({ title, items, needs }: MenuProps) {
  const id = useId();
  const button = useRef<HTMLButtonElement>(null);
  const list = useRef<HTMLDivElement>(null);
  const offered = items.filter((item) => mayChange(item.needs ?? needs));
  if (offered.length === 0) return null;
  const onToggle = (event: ToggleEvent): void => {
    if (event.newState !== 'open') return;
    const element = list.current!;
    const at = button.current!.getBoundingClientRect();
    const { width } = element.getBoundingClientRect();
    element.style.top = `${at.bottom + DISTANCE}px`;
    const fits = at.left + width + DISTANCE < innerWidth;
    element.style.left = `${Math.max(DISTANCE, fits ? at.left : at.right - width)}px`;
    element.querySelector('button')?.focus();
  };
  const move = (event: KeyboardEvent): void => {
    const buttons = [...list.current!.querySelectorAll('button')];
    const at = buttons.indexOf(document.activeElement as HTMLButtonElement);
    const next = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: buttons.length - 1 }[event.key];
    if (next === undefined) return;
    event.preventDefault();
    buttons.at(next % buttons.length)?.focus();
  };
  return (
    <>
      <button ref={button} type="button" popovertarget={id} aria-haspopup="menu">
        {title} <span aria-hidden="true">▾</span>
      </button>
      <div ref={list} id={id} popover="auto" role="menu" class="menu" onToggle={onToggle} onKeyDown={move}>
        {offered.map(({ title: text, onClick, isDangerous }) => (
          <button
            key={text}
            type="button"
            role="menuitem"
            class={isDangerous === true ? 'quiet danger' : 'quiet'}
            onClick={() => {
              list.current!.hidePopover();
              onClick();
            }}
          >
            {text}
          </button>
        ))}
      </div>
    </>
  );
}
