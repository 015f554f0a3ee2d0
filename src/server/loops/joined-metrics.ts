const HEAD = '# HELP ';

/** Adds a label with the number of the event loop to each sample of a page of metrics. */
export function labelledMetrics(text: string, loop: number): string {
  return text.replace(/^([a-zA-Z_:][\w:]*)(\{?)/gm, (_, name: string, brace: string) =>
    brace === '' ? `${name}{loop="${loop}"}` : `${name}{loop="${loop}",`,
  );
}

/** Splits a metrics page by metric name. Each part includes its HELP and TYPE lines. */
function byName(page: string): Map<string, string> {
  const found = new Map<string, string>();
  for (let at = page.indexOf(HEAD); at >= 0;) {
    const next = page.indexOf(`\n${HEAD}`, at);
    const end = next < 0 ? page.length : next + 1;
    const nameEnd = page.indexOf(' ', at + HEAD.length);
    found.set(page.slice(at + HEAD.length, nameEnd), page.slice(at, end));
    at = next < 0 ? -1 : end;
  }
  return found;
}

/** Removes the HELP and TYPE lines. */
function withoutHead(family: string): string {
  return family.slice(family.indexOf('\n', family.indexOf('\n') + 1) + 1);
}

/**
 * Merges the metrics of all event loops: `own` in chunks, and the complete pages of `others`. Prometheus requires all
 * samples of a metric to be adjacent.
 */
export function* joinedMetrics(own: Iterable<string>, others: readonly string[]): Iterable<string> {
  const further = others.map(byName);
  let current = '';
  /** Removes a metric from the other loops' pages, and returns its samples. */
  const take = (name: string, isNew: boolean): string => {
    let text = '';
    for (const families of further) {
      const family = families.get(name);
      if (family === undefined) continue;
      families.delete(name);
      text += isNew && text === '' ? family : withoutHead(family);
    }
    return text;
  };
  for (const piece of own) {
    let text = '';
    let from = 0;
    for (let at = piece.indexOf(HEAD); at >= 0; at = piece.indexOf(HEAD, at + 1)) {
      if (at > 0 && piece[at - 1] !== '\n') continue;
      text += piece.slice(from, at);
      if (current !== '') text += take(current, false);
      current = piece.slice(at + HEAD.length, piece.indexOf(' ', at + HEAD.length));
      from = at;
    }
    yield text + piece.slice(from);
  }
  if (current !== '') yield take(current, false);
  for (const families of further) for (const name of families.keys()) yield take(name, true);
}
