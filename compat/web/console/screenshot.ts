// Shows what pages of the console look like, and what the browser and axe complain about.
import { once } from 'node:events';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { Browser } from 'playwright-core';
import { startBrowser, type Theme, View } from './browser.ts';
import { type ExampleServer, startExampleServer } from './example-server.ts';

const help = `usage: node compat/web/console/screenshot.ts [options] PAGE...

Writes PNG files of pages of the console, such as /topics or '/topics/orders?tab=settings'. Starts a server with example data.

  --url URL            a console that is running, instead of an own server
  --out FOLDER         where the files go (default: /tmp/chronik-pages)
  --width PIXELS       may be repeated (default: 1280 and 390)
  --theme light|dark   may be repeated (default: light)
  --full               the whole page, not only what is visible
  --do STEP            before the picture; may be repeated: 'click TEXT' (button, link or tab), 'fill LABEL=TEXT', 'press KEY',
                       'wait MS'
  --empty              a server without topics
  --serve              only starts the server, prints its addresses and waits for Ctrl-C
`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    url: { type: 'string' },
    out: { type: 'string', default: '/tmp/chronik-pages' },
    width: { type: 'string', multiple: true, default: ['1280', '390'] },
    theme: { type: 'string', multiple: true, default: ['light'] },
    full: { type: 'boolean', default: false },
    do: { type: 'string', multiple: true, default: [] },
    empty: { type: 'boolean', default: false },
    serve: { type: 'boolean', default: false },
    help: { type: 'boolean', short: 'h', default: false },
  },
});

async function perform({ page }: View, step: string): Promise<void> {
  const [, verb, rest = ''] = /^(\w+)\s*(.*)$/s.exec(step) ?? [];
  if (verb === 'click') {
    const roles = (['button', 'link', 'tab', 'checkbox', 'option'] as const).map((role) =>
      page.getByRole(role, { name: rest }),
    );
    const target = roles.reduce((all, each) => all.or(each)).or(page.getByText(rest, { exact: true }));
    await target.first().click({ timeout: 5_000 });
  } else if (verb === 'fill') {
    const at = rest.indexOf('=');
    await page
      .getByLabel(rest.slice(0, at))
      .first()
      .fill(rest.slice(at + 1), { timeout: 5_000 });
  } else if (verb === 'press') await page.keyboard.press(rest);
  else if (verb === 'wait') await page.waitForTimeout(Number(rest));
  else throw new Error(`unknown step: ${step}`);
}

/** Returns the number of complaints. */
async function picture(browser: Browser, url: string, place: string, width: number, theme: Theme): Promise<number> {
  const view = await View.open(browser, url, { width, theme, height: width < 600 ? 844 : 900 });
  try {
    await view.show(place);
    for (const step of values.do) await perform(view, step);
    await view.settled();
    const name = `${place.replaceAll(/[^\w.-]+/g, '-').replaceAll(/^-|-$/g, '') || 'overview'}-${width}-${theme}.png`;
    const path = join(values.out, name);
    await view.page.screenshot({ path, fullPage: values.full });
    const findings = [...view.complaints, ...(await view.accessibility())];
    process.stdout.write(`${path}\n${findings.map((each) => `  ${each}\n`).join('')}`);
    return findings.length;
  } finally {
    await view.close();
  }
}

async function pictures(url: string): Promise<void> {
  mkdirSync(values.out, { recursive: true });
  const browser = await startBrowser();
  let findings = 0;
  try {
    for (const place of positionals.length > 0 ? positionals : ['/'])
      for (const width of values.width)
        for (const theme of values.theme) findings += await picture(browser, url, place, Number(width), theme as Theme);
  } finally {
    await browser.close();
  }
  process.stdout.write(findings === 0 ? 'no complaints\n' : `${findings} complaints\n`);
  process.exitCode = findings === 0 ? 0 : 1;
}

/** What the server complained about, such as a route that failed. */
function printLog(server: ExampleServer): void {
  const lines = readFileSync(server.logFile, 'utf8').split('\n');
  for (const line of lines)
    if (/"level":[456]0/.test(line)) process.stdout.write(`  server: ${line.slice(0, 2_000)}\n`);
}

if (values.help) process.stdout.write(help);
else if (values.url !== undefined) await pictures(values.url);
else {
  const server = await startExampleServer(values.empty);
  try {
    if (values.serve) {
      process.stdout.write(`console ${server.url}\nKafka   ${server.bootstrap}\nlog     ${server.logFile}\n`);
      await Promise.race([once(process, 'SIGINT'), once(process, 'SIGTERM')]);
    } else await pictures(server.url);
    printLog(server);
  } finally {
    await server.stop();
  }
}
