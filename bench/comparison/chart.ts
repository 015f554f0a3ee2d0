/** Draws groups of horizontal bars as SVG. */

export interface Chart {
  readonly title: string;
  readonly legend: readonly { readonly name: string; readonly color: string }[];
  /** A value for each entry of the legend; NaN has no bar. */
  readonly groups: readonly { readonly label: string; readonly values: readonly number[] }[];
}

const WIDTH = 760;
const [LEFT, RIGHT, TOP] = [230, 730, 64];
const [BAR, GAP] = [12, 14];
const TICKS_MAX = 7;

/** 1, 2 or 5 times a power of ten. */
function tickStep(highest: number): number {
  const power = 10 ** Math.floor(Math.log10(highest / TICKS_MAX));
  return [1, 2, 5, 10].map((factor) => factor * power).find((step) => step * TICKS_MAX >= highest)!;
}

function text(x: number, y: number, anchor: string, content: string): string {
  return `<text x="${x}" y="${y}" text-anchor="${anchor}">${content}</text>`;
}

export function barChart({ title, legend, groups }: Chart): string {
  const highest = Math.max(1, ...groups.flatMap(({ values }) => values.filter(Number.isFinite)));
  const step = tickStep(highest);
  const ticks = Math.ceil(highest / step);
  const xOf = (value: number): number => Math.round(LEFT + ((RIGHT - LEFT) * value) / (ticks * step));
  const bars: string[] = [];
  let y = TOP;
  for (const { label, values } of groups) {
    const shown = legend.flatMap(({ color }, at) => (Number.isFinite(values[at]) ? { color, value: values[at]! } : []));
    bars.push(text(LEFT - 8, y + (shown.length * BAR) / 2 + 4, 'end', label));
    for (const { color, value } of shown) {
      bars.push(`<rect x="${LEFT}" y="${y}" width="${xOf(value) - LEFT}" height="${BAR - 1}" fill="${color}"/>`);
      y += BAR;
    }
    y += GAP;
  }
  const axis = Array.from({ length: ticks + 1 }, (_, tick) => tick * step).flatMap((value) => [
    `<path d="M${xOf(value)} ${TOP - 6}V${y - 6}" stroke="#d0d7de"/>`,
    text(xOf(value), y + 10, 'middle', `${Number(value.toPrecision(3))}`),
  ]);
  const keys = legend.flatMap(({ name, color }, at) => {
    const x = 16 + Math.round((at * (WIDTH - 16)) / legend.length);
    return [`<rect x="${x}" y="33" width="11" height="11" fill="${color}"/>`, text(x + 16, 43, 'start', name)];
  });
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH}" height="${y + 22}" font-family="sans-serif" font-size="13">`,
    `<title>${title}</title>`,
    '<rect width="100%" height="100%" fill="#fff"/>',
    `<text x="16" y="20" font-weight="bold">${title}</text>`,
    ...keys,
    ...axis,
    ...bars,
    '</svg>\n',
  ].join('\n');
}
