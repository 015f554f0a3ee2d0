import { AxeBuilder } from '@axe-core/playwright';
import { type Browser, type BrowserContext, chromium, type Page, type Request } from 'playwright-core';

export type Theme = 'light' | 'dark';

interface ViewOptions {
  /** The browser's time zone. Default: that of this machine. */
  readonly zone?: string;
  readonly login?: { readonly username: string; readonly password: string };
  readonly theme?: Theme;
  readonly width?: number;
  readonly height?: number;
}

/** Without requests for this long, a page is taken as loaded. Answers that never end, such as a tail, don't count. */
const QUIET_MS = 400;
const LOADED_MS_MAX = 10_000;

/** Starts the Chromium of the PATH's usual place, without a window. */
export function startBrowser(): Promise<Browser> {
  return chromium.launch({ executablePath: process.env['CHROMIUM'] ?? '/usr/bin/chromium', args: ['--disable-gpu'] });
}

/** Runs in the browser, whose types are not here. */
const TO_WEBP = `async (source) => {
  const image = new Image();
  image.src = 'data:image/png;base64,' + source;
  await image.decode();
  const canvas = Object.assign(document.createElement('canvas'), { width: image.width, height: image.height });
  canvas.getContext('2d').drawImage(image, 0, 0);
  return canvas.toDataURL('image/webp', 0.7);
}`;

/** What a page looks like, as a small WebP file. */
export async function pictureOf(page: Page): Promise<Buffer> {
  const png = (await page.screenshot()).toString('base64');
  const blank = await page.context().newPage();
  try {
    const url = await blank.evaluate<string>(`(${TO_WEBP})('${png}')`);
    return Buffer.from(url.slice(url.indexOf(',') + 1), 'base64');
  } finally {
    await blank.close();
  }
}

/** Sends the request of the login page, whose cookie the context keeps. */
async function signIn(context: BrowserContext, url: string, login: NonNullable<ViewOptions['login']>): Promise<void> {
  const answer = await context.request.post(new URL('_session', url).href, {
    headers: { 'sec-fetch-site': 'same-origin', 'x-requested-with': 'chronik' },
    data: { user: login.username, password: login.password },
  });
  if (!answer.ok()) throw new Error(`${login.username} cannot sign in: ${await answer.text()}`);
}

/** A page of the console, with everything that its browser complained about. */
export class View {
  readonly page: Page;
  /** Errors and warnings of the browser's console, and requests to other hosts. */
  readonly complaints: string[] = [];
  readonly #context: BrowserContext;
  readonly #origin: string;
  readonly #open = new Set<Request>();
  #lastChangeMs = performance.now();

  private constructor(context: BrowserContext, page: Page, origin: string) {
    this.#context = context;
    this.page = page;
    this.#origin = origin;
    page.on('console', (message) => {
      if (message.type() === 'error' || message.type() === 'warning')
        this.complaints.push(`${message.type()}: ${message.text()} (${message.location().url})`);
    });
    page.on('pageerror', (error) => this.complaints.push(`uncaught: ${error.stack ?? error.message}`));
    page.on('request', (request) => this.#noteRequest(request));
    for (const event of ['requestfinished', 'requestfailed'] as const)
      page.on(event as 'requestfinished', (request) => this.#noteEnd(request));
  }

  /** `url` is the address of the console. */
  static async open(browser: Browser, url: string, options: ViewOptions = {}): Promise<View> {
    const { theme = 'light', width = 1_280, height = 900 } = options;
    const context = await browser.newContext({
      viewport: { width, height },
      colorScheme: theme,
      ...(options.zone !== undefined && { timezoneId: options.zone }),
      reducedMotion: 'reduce',
      permissions: ['clipboard-read', 'clipboard-write'],
    });
    if (options.login !== undefined) await signIn(context, url, options.login);
    return new View(context, await context.newPage(), new URL(url).origin);
  }

  /** Shows `place`, such as `/topics/orders?tab=settings`, and waits until it is loaded. */
  async show(place: string): Promise<void> {
    await this.page.goto(`${this.#origin}/#${place.startsWith('/') ? '' : '/'}${place}`);
    await this.page.getByRole('heading', { level: 1 }).waitFor();
    await this.settled();
  }

  async settled(): Promise<void> {
    const endMs = performance.now() + LOADED_MS_MAX;
    while (performance.now() < endMs) {
      if (this.#open.size > 0 || performance.now() - this.#lastChangeMs < QUIET_MS) {
        await this.page.waitForTimeout(QUIET_MS / 4);
        continue;
      }
      // On a busy machine, the page may still be about to ask for something.
      await this.page.evaluate('new Promise((resolve) => requestIdleCallback(resolve, { timeout: 5000 }))');
      if (this.#open.size === 0 && performance.now() - this.#lastChangeMs > QUIET_MS) return;
    }
  }

  /** What axe finds: each violation with the elements that have it. */
  async accessibility(): Promise<string[]> {
    const { violations } = await new AxeBuilder({ page: this.page }).setLegacyMode().analyze();
    return violations.flatMap(({ id, help, nodes }) =>
      nodes.map(
        ({ target, failureSummary }) =>
          `${id}: ${help}: ${target.join(' ')}\n    ${failureSummary?.replace(/\s+/g, ' ')}`,
      ),
    );
  }

  close(): Promise<void> {
    return this.#context.close();
  }

  #noteRequest(request: Request): void {
    this.#lastChangeMs = performance.now();
    const url = new URL(request.url());
    if (url.protocol.startsWith('http') && url.origin !== this.#origin)
      this.complaints.push(`a request to another host: ${request.url()}`);
    if (!/\/tail\b/.test(url.pathname)) this.#open.add(request);
  }

  #noteEnd(request: Request): void {
    this.#lastChangeMs = performance.now();
    this.#open.delete(request);
  }
}
