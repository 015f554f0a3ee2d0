/*
 * Displays user-supplied text (topic and group names, client ids, messages) on a terminal. Escapes characters that
 * would move the cursor, change colours or reverse the writing direction, and measures widths in columns.
 */

import { createRequire } from 'node:module';

const CONTROLS = /[\p{Cc}\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/gu;
const CONTROLS_BUT_LINES = /(?!\n)[\p{Cc}\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/gu;
const SHORT: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t', '\u001b': '\\e' };

/** The text with control characters escaped; on one line. */
export function displayText(text: string): string {
  return text.replace(CONTROLS, escapeControl);
}

/** Like {@link displayText}, but keeps line breaks. */
export function displayLines(text: string): string {
  return text.replace(CONTROLS_BUT_LINES, escapeControl);
}

function escapeControl(character: string): string {
  return SHORT[character] ?? `\\u${character.codePointAt(0)!.toString(16).padStart(4, '0')}`;
}

const graphemes = new Intl.Segmenter('en', { granularity: 'grapheme' });
const NARROW_ONLY = /^[\u0020-\u007e]*$/;
const require = createRequire(import.meta.url);
let stringWidth: typeof import('string-width').default | undefined;

/** How many columns of a terminal the text takes. */
export function displayWidth(text: string): number {
  if (NARROW_ONLY.test(text)) return text.length;
  stringWidth ??= require('string-width').default;
  return stringWidth!(text);
}

/** Characters after which a line may be broken. */
const BREAK_AFTER = /[\s,;:./=_@-]/;

/** Wraps text into lines of at most `columns`, breaking after punctuation where possible. Nothing is cut off. */
export function wrapText(text: string, columns: number): string[] {
  if (displayWidth(text) <= columns) return [text];
  const lines: string[] = [];
  let line = '';
  let width = 0;
  // Position of the last good break in the line; 0 if there is none.
  let breakAt = 0;
  for (const { segment } of graphemes.segment(text)) {
    const more = displayWidth(segment);
    if (width + more > columns && line !== '') {
      const end = breakAt > 0 ? breakAt : line.length;
      lines.push(line.slice(0, end).trimEnd());
      line = line.slice(end);
      width = displayWidth(line);
      breakAt = 0;
    }
    line += segment;
    width += more;
    if (BREAK_AFTER.test(segment)) breakAt = line.length;
  }
  if (line !== '') lines.push(line);
  return lines;
}

/** Fills the lines of each paragraph up to `columns`. Indented text, such as examples and lists, is unchanged. */
export function reflow(text: string, columns: number): string {
  return text.replace(/^\S.*(?:\n\S.*)*$/gm, (paragraph) => {
    const lines: string[] = [];
    for (const word of paragraph.split(/\s+/)) {
      const longer = `${lines.at(-1)} ${word}`;
      if (lines.length > 0 && displayWidth(longer) <= columns) lines[lines.length - 1] = longer;
      else lines.push(word);
    }
    return lines.join('\n');
  });
}
