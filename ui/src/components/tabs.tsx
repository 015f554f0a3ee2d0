import type { ComponentChildren } from 'preact';
import { lacking, may, type Needs } from '../access.ts';
import { place, pushQuery } from '../navigation.ts';
import { Refusal } from './refusal.tsx';

/** A tab is hidden from users who lack the permissions in `needs`. */
export type Tab = readonly [key: string, title: string, needs?: Needs];

/** The tab in the URL parameter `tab`, or the first one that the user may see. */
export function chosenTab(tabs: readonly Tab[]): string {
  return place.value.query.get('tab') ?? (tabs.find(([, , needs]) => may(needs)) ?? tabs[0]!)[0];
}

/** A tab bar. `children` is the chosen tab's content, hidden from users who may not see it. */
export function Tabs({ tabs, children }: { tabs: readonly Tab[]; children?: ComponentChildren }) {
  const current = chosenTab(tabs);
  const offered = tabs.filter(([, , needs]) => may(needs));
  const lacks = lacking(tabs.find(([key]) => key === current)?.[2]);
  return (
    <>
      <div class="tabs" role="tablist">
        {offered.map(([key, title], index) => (
          <button
            key={key}
            type="button"
            role="tab"
            aria-selected={key === current}
            tabIndex={key === current || (lacks !== undefined && index === 0) ? 0 : -1}
            onClick={() => pushQuery({ tab: index === 0 ? null : key })}
            onKeyDown={moveWithArrows}
          >
            {title}
          </button>
        ))}
      </div>
      {lacks === undefined ? children : <Refusal lacks={lacks} />}
    </>
  );
}

function moveWithArrows(event: KeyboardEvent): void {
  const tab = event.currentTarget as HTMLElement;
  const next = { ArrowRight: tab.nextElementSibling, ArrowLeft: tab.previousElementSibling }[event.key];
  if (!(next instanceof HTMLElement)) return;
  next.focus();
  next.click();
}
