import { HttpError } from './http-error.ts';

/** Maximum nesting depth; prevents stack overflows in recursive code. */
const DEPTH_MAX = 200;
/** Maximum number of values; bounds memory, since two bytes of text, `{}`, become an object of about `VALUE_BYTES`. */
const VALUES_MAX = 2_000_000;
const VALUE_BYTES = 64;

const [QUOTE, BACKSLASH, COMMA, OPEN_ARRAY, CLOSE_ARRAY, OPEN_OBJECT, CLOSE_OBJECT] = Buffer.from('"\\,[]{}');

/** Throws HttpError for JSON that is too deep or too large to parse. Returns its estimated parsed size in bytes. */
export function checkJsonLimits(text: string): number {
  let depth = 0;
  let values = 0;
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === QUOTE) {
      for (at++; at < text.length && text.charCodeAt(at) !== QUOTE; at++) if (text.charCodeAt(at) === BACKSLASH) at++;
    } else if (code === COMMA) values++;
    else if (code === CLOSE_ARRAY || code === CLOSE_OBJECT) depth--;
    else if (code === OPEN_ARRAY || code === OPEN_OBJECT) {
      values++;
      if (++depth > DEPTH_MAX) throw new HttpError(400, `the JSON is nested more than ${DEPTH_MAX} levels deep`);
    }
  }
  if (values > VALUES_MAX)
    throw new HttpError(
      413,
      `the JSON has more than ${VALUES_MAX.toLocaleString('en-US')} values: send less at a time`,
    );
  return values * VALUE_BYTES;
}
