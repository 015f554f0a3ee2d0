import type { Dice } from '../support/random-documents.ts';

export const FIRST_MS = Date.UTC(2020, 5, 1);

export const PLAIN_WORDS = (
  'card refused refund refunds refuse payment order shipped late anna smith berlin paris error timeout the was and ' +
  'disk full cart api user retry'
).split(' ');
/** Written in capitals, with signs in them, or in other scripts. */
export const ODD_WORDS = [
  ...'Card REFUSED Anna order-42 order-7 cart-api user_id v1.2.3 10.0.0.1 3.14 42 7 1,000 anna@example.com index.html'.split(
    ' ',
  ),
  ..."it's a:b /api/users java.lang.Error _ x_ Käse straße İstanbul οδος 東京都 タワー привет 😀 12.5kg re-try true".split(
    ' ',
  ),
];
export const STATES = [
  'open',
  'Open',
  'failed',
  'shipped',
  'in transit',
  'cart-api',
  'cart-api-canary',
  'Ärger',
  '',
  '-',
];
export const NAMES = ['Anna Smith', 'anna', 'Bert Brown', 'Anna Maria Smith', "O'Neil", 'Zoë', '😀 Smith', 'ｚ'];
export const LONG_IDS = [9007199254740992n, 9007199254740993n, 1353143788557567201n, 1353143788557567202n, -5n, 42n];
export const ZONES = [
  'Europe/Berlin',
  'America/New_York',
  'Asia/Kolkata',
  'Australia/Lord_Howe',
  '+02:00',
  '-03:30',
  'UTC',
];

/** Around the ends of months and years, and changes of the clocks. */
const DAYS = [
  '2023-12-31',
  '2024-01-31',
  '2024-02-29',
  '2024-03-10',
  '2024-03-31',
  '2024-04-06',
  '2024-10-27',
  '2024-11-03',
];

export function word(dice: Dice): string {
  return dice.pick(dice.chance(70) ? PLAIN_WORDS : ODD_WORDS);
}

export function sentence(dice: Dice, wordsMax: number): string {
  return [word(dice), ...dice.list(wordsMax - 1, () => word(dice))].join(dice.pick([' ', ' ', ' ', ', ', '. ']));
}

export function timeMs(dice: Dice): number {
  const halfHours = dice.below(96) - 24;
  return Date.parse(dice.pick(DAYS)) + halfHours * 1_800_000 + (dice.chance(30) ? dice.below(1_800_000) : 0);
}

export function dateText(dice: Dice, ms = timeMs(dice)): string {
  const iso = (shift = 0): string => new Date(ms + shift * 3_600_000).toISOString();
  return dice.pick([
    iso(),
    `${iso().slice(0, 19)}Z`,
    iso().slice(0, 19),
    iso().slice(0, 16),
    iso().slice(0, 10),
    `${iso(5).slice(0, 19)}+05:00`,
    `${iso(-8).slice(0, 23)}-08:00`,
  ]);
}

/** Each field keeps its type, as a mapping needs it. Fractions are quarters, which 32 bits keep exactly. */
export function randomValue(dice: Dice, isFirst: boolean): Record<string, unknown> {
  const all = {
    note: sentence(dice, dice.chance(10) ? 90 : 9),
    title: sentence(dice, 3),
    status: dice.pick(STATES),
    tags: [word(dice), ...dice.list(3, () => word(dice))],
    customer: { name: dice.pick(NAMES), city: dice.pick(['Berlin', 'Paris', 'New York']) },
    items: [0, ...dice.list(2, () => 0)].map(() => ({ sku: word(dice), count: dice.below(8) })),
    qty: dice.below(50) - 5,
    price: isFirst ? 0.5 : dice.below(400) / 4 - 10,
    id: dice.pick(LONG_IDS),
    paid: dice.chance(50),
    placed: isFirst ? '2024-03-31T00:30:00Z' : dateText(dice),
    '@timestamp': new Date(Date.UTC(2024, 2, 30, 20) + dice.below(12 * 3_600) * 1_000).toISOString(),
  };
  const kept = Object.entries(all).filter(
    ([name]) => isFirst || name === '@timestamp' || dice.chance(name === 'id' ? 20 : 85),
  );
  return Object.fromEntries(
    kept.map(([name, value]) => [name, isFirst || name === '@timestamp' || dice.chance(96) ? value : null]),
  );
}
