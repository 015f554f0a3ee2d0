/** The times that both SQL and searches take for times, within the years whose microseconds a double holds exactly. */
const TIME =
  /^(?:1[7-9]\d\d|2[01]\d\d)-\d\d-\d\d[T ](?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:\.\d{1,9})?(?:Z|[+-](?:0\d|1[0-7])(?::?[0-5]\d)?)$/;

/** Parses strings as times; undefined if one of them is not a time with a zone. */
export function timesOf(texts: readonly string[]): { readonly micros: number[]; readonly nanos: number[] } | undefined {
  const [micros, nanos]: [number[], number[]] = [[], []];
  let [day, dayMs] = ['?', 0];
  for (const text of texts) {
    if (!TIME.test(text)) return undefined;
    if (!text.startsWith(day)) {
      day = text.slice(0, 10);
      dayMs = Date.parse(day);
      // JavaScript parses 30 February as a day in March.
      if (new Date(dayMs).getUTCDate() !== twoDigits(text, 8)) return undefined;
    }
    let [at, fraction] = [19, 0];
    if (text[at] === '.')
      for (let unit = 1e8; isDigit(text, ++at); unit /= 10) fraction += (text.charCodeAt(at) - 48) * unit;
    const seconds = twoDigits(text, 11) * 3_600 + twoDigits(text, 14) * 60 + twoDigits(text, 17) - offsetOf(text, at);
    micros.push(dayMs * 1_000 + seconds * 1_000_000 + Math.floor(fraction / 1_000));
    nanos.push(fraction % 1_000);
  }
  return { micros, nanos };
}

/** The zone's offset in seconds. */
function offsetOf(text: string, at: number): number {
  if (text[at] === 'Z') return 0;
  const minutes = text.length > at + 3 ? twoDigits(text, text.length - 2) : 0;
  return (text[at] === '-' ? -60 : 60) * (twoDigits(text, at + 1) * 60 + minutes);
}

function twoDigits(text: string, at: number): number {
  return (text.charCodeAt(at) - 48) * 10 + text.charCodeAt(at + 1) - 48;
}

function isDigit(text: string, at: number): boolean {
  return text.charCodeAt(at) >= 48 && text.charCodeAt(at) <= 57;
}
