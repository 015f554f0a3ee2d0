import type { MetricFamily } from './metrics.ts';

/** Prometheus' text format. */
export const METRICS_CONTENT_TYPE = 'text/plain; version=0.0.4; charset=utf-8';

/** Number of samples in one piece of text. */
const SAMPLES_AT_ONCE = 32;

const SPECIAL = /[\\\n"]/;
const SPECIALS = /[\\\n"]/g;
const ESCAPES: Readonly<Record<string, string>> = { '\\': '\\\\', '\n': '\\n', '"': '\\"' };

/** Formats labels as they appear between the braces. */
export function labelsText(labels: Readonly<Record<string, string | number>>): string {
  let text = '';
  for (const name in labels) {
    const value = labels[name]!;
    const escaped =
      typeof value === 'string' && SPECIAL.test(value) ? value.replace(SPECIALS, (each) => ESCAPES[each]!) : value;
    text += text === '' ? `${name}="${escaped}"` : `,${name}="${escaped}"`;
  }
  return text;
}

/** The HELP and TYPE lines of a family. */
export function familyHead({ name, help, type }: Omit<MetricFamily, 'collect'>): string {
  const escaped = help.replace(/[\\\n]/g, (each) => ESCAPES[each]!);
  return `# HELP ${name} ${escaped}\n# TYPE ${name} ${type}\n`;
}

/** `labels` comes from `labelsText`. */
export function sampleText(name: string, labels: string, value: number): string {
  return labels === '' ? `${name} ${valueText(value)}\n` : `${name}{${labels}} ${valueText(value)}\n`;
}

/** Formats a family with all its samples, in pieces. */
export function* familyText(family: MetricFamily): Iterable<string> {
  let text = familyHead(family);
  let samples = 0;
  for (const { labels, value, suffix } of family.collect()) {
    text += sampleText(suffix === undefined ? family.name : family.name + suffix, labelsText(labels), value);
    if (++samples % SAMPLES_AT_ONCE === 0) {
      yield text;
      text = '';
    }
  }
  yield text;
}

function valueText(value: number): string | number {
  if (Number.isFinite(value)) return value;
  if (Number.isNaN(value)) return 'NaN';
  return value > 0 ? '+Inf' : '-Inf';
}
