import type { View } from './browser.ts';

/** Buttons that begin a change, also one without a preview. */
const CHANGE = /^(Send|Import|Edit|Register|Create|Delete|Remove|Abort|New version|Change)\b/;
/** After a click, until the page has begun its requests. A form asks for its preview after 200 ms. */
const REACTION_MS = 60;

/** Runs in the browser. Clicks the first button whose text is not among `seen`, also in a closed menu, and returns that text. */
const CLICK_NEXT = `(seen) => {
  const textOf = (button) => (button.textContent.trim() || button.ariaLabel || '').replace(/\\d+/g, '0');
  const next = [...document.querySelectorAll('main button:enabled:not(.sort, [role=tab], [aria-haspopup], dialog *)')].find(
    (button) => (button.role === 'menuitem' || button.checkVisibility()) && !seen.includes(textOf(button)),
  );
  const text = next && textOf(next);
  next?.click();
  return text;
}`;

/** A user who opens views and presses every button in them. */
export class Visitor {
  readonly view: View;
  readonly #hiddenTopic: string | undefined;
  readonly #found: string[] = [];

  /** With `hiddenTopic`: a user who may not learn of this topic, and may change nothing. */
  constructor(view: View, hiddenTopic?: string) {
    this.view = view;
    this.#hiddenTopic = hiddenTopic;
    if (hiddenTopic === undefined) return;
    view.page.on('response', async (response) => {
      // Fails for answers that were cut off.
      const text = await response.text().catch(() => '');
      if (text.includes(hiddenTopic)) this.#found.push(`${response.url()} names ${hiddenTopic}`);
    });
  }

  /** The addresses of the navigation. */
  offeredPages(): Promise<string[]> {
    return this.#addresses('header nav a');
  }

  /** Resolves with true if the whole view is a refusal, which has the command that grants the permission. */
  async open(place: string): Promise<boolean> {
    const { page } = this.view;
    await this.view.show(place);
    return (await page.locator('.page-header + .refusal code', { hasText: 'chronik acl add' }).count()) > 0;
  }

  /** Presses the buttons of the view, and of each of its tabs. `offered` are the pages that links may lead to. */
  async tryEverything(offered: readonly string[]): Promise<void> {
    const { page } = this.view;
    const tabs = page.getByRole('tab');
    const seen: string[] = [];
    for (let at = 0; at < Math.max(1, await tabs.count()); at++) {
      if (at > 0) {
        await tabs.nth(at).click();
        await this.view.settled();
      }
      for (const address of await this.#addresses('main a[href^="#/"]'))
        if (!offered.includes(/^\/[^/?]*/.exec(address)![0])) this.#found.push(`a link to ${address} is refused`);
      await this.#pressAll(seen);
    }
  }

  /** Everything that was wrong since the last call. */
  async findings(): Promise<string[]> {
    await this.#look();
    return [...new Set([...this.#found.splice(0), ...this.view.complaints.splice(0)])];
  }

  async #pressAll(seen: string[]): Promise<void> {
    const { page } = this.view;
    const address = page.url();
    const isRestricted = this.#hiddenTopic !== undefined;
    const dialog = page.getByRole('dialog');
    for (;;) {
      await this.#look();
      if ((await dialog.count()) > 0) await page.keyboard.press('Escape');
      if (page.url() !== address) {
        await page.goto(address);
        await this.#reaction();
      }
      const text = await page.evaluate<string | undefined>(`(${CLICK_NEXT})(${JSON.stringify(seen)})`);
      if (text === undefined) return;
      seen.push(text);
      await this.#reaction();
      if (!isRestricted) continue;
      if (CHANGE.test(text) || (await dialog.locator('.effects').count()) > 0)
        this.#found.push(`the button "${text}" begins a change`);
      const submit = dialog.locator('button[type="submit"]:enabled');
      if ((await submit.count()) === 0) continue;
      await submit.click();
      await this.#reaction();
    }
  }

  async #reaction(): Promise<void> {
    await this.view.page.waitForTimeout(REACTION_MS);
    await this.view.settled();
  }

  async #look(): Promise<void> {
    const { page } = this.view;
    this.#found.push(...(await page.getByRole('alert').allTextContents()));
    if (this.#hiddenTopic !== undefined && (await page.content()).includes(this.#hiddenTopic))
      this.#found.push(`the page names ${this.#hiddenTopic}`);
  }

  #addresses(selector: string): Promise<string[]> {
    return this.view.page
      .locator(selector)
      .evaluateAll((all) => all.map((each) => each.getAttribute('href')!.slice(1)));
  }
}
