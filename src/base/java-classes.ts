// The named character classes of java.util.regex, as contents of a JavaScript class with the flag v.

/** POSIX classes, and `Word` for \w. Without the flag U, they match only ASCII. */
const POSIX_CLASSES: Readonly<Record<string, string>> = {
  Lower: 'a-z',
  Upper: 'A-Z',
  Alpha: 'a-zA-Z',
  Digit: '0-9',
  Alnum: 'a-zA-Z0-9',
  Word: 'a-zA-Z0-9_',
  XDigit: '0-9a-fA-F',
  ASCII: '\\x00-\\x7f',
  Punct: '\\x21-\\x2f\\x3a-\\x40\\x5b-\\x60\\x7b-\\x7e',
  Graph: '\\x21-\\x7e',
  Print: '\\x20-\\x7e',
  Blank: ' \\t',
  Cntrl: '\\x00-\\x1f\\x7f',
  Space: ' \\t-\\r',
};
const VISIBLE = '[^\\p{White_Space}\\p{Cc}\\p{Cs}\\p{Cn}]';
const UNICODE_CLASSES = byName({
  'ALPHA ALPHABETIC JAVAALPHABETIC': '\\p{Alphabetic}',
  'LOWER LOWERCASE JAVALOWERCASE': '\\p{Lowercase}',
  'UPPER UPPERCASE JAVAUPPERCASE': '\\p{Uppercase}',
  'TITLECASE JAVATITLECASE': '\\p{Lt}',
  'LETTER JAVALETTER': '\\p{L}',
  'DIGIT JAVADIGIT': '\\p{Nd}',
  'XDIGIT HEXDIGIT': '\\p{Nd}\\p{Hex_Digit}',
  'PUNCT PUNCTUATION': '\\p{P}',
  'SPACE WHITESPACE': '\\p{White_Space}',
  'CNTRL CONTROL JAVAISOCONTROL': '\\p{Cc}',
  ALNUM: '\\p{Alphabetic}\\p{Nd}',
  WORD: '\\p{Alphabetic}\\p{M}\\p{Nd}\\p{Pc}\\p{Join_Control}',
  BLANK: '\\t\\p{Zs}',
  GRAPH: VISIBLE,
  PRINT: `${VISIBLE}\\p{Zs}`,
  JAVALETTERORDIGIT: '\\p{L}\\p{Nd}',
  JAVASPACECHAR: '\\p{Z}',
  JAVAWHITESPACE: '\\t-\\r\\x1c-\\x1f[\\p{Z}--[\\xa0\\u2007\\u202f]]',
});
/** JavaScript knows no Unicode blocks, so only common ones are supported. */
const BLOCKS = byName({
  BASICLATIN: '\\x00-\\x7f',
  LATIN1SUPPLEMENT: '\\x80-\\xff',
  LATINEXTENDEDA: '\\u0100-\\u017f',
  LATINEXTENDEDB: '\\u0180-\\u024f',
  COMBININGDIACRITICALMARKS: '\\u0300-\\u036f',
  'GREEK GREEKANDCOPTIC': '\\u0370-\\u03ff',
  CYRILLIC: '\\u0400-\\u04ff',
  HEBREW: '\\u0590-\\u05ff',
  ARABIC: '\\u0600-\\u06ff',
  HIRAGANA: '\\u3040-\\u309f',
  KATAKANA: '\\u30a0-\\u30ff',
  CJKUNIFIEDIDEOGRAPHS: '\\u4e00-\\u9fff',
});

/** Translates the name in `\p{name}`. `isUnicode`: the flag U is set. Throws SyntaxError. */
export function namedClass(name: string, isUnicode: boolean): string {
  const found = javaClass(name, isUnicode) ?? property(name);
  if (found === undefined) throw new SyntaxError(`\\p{${name}} is not supported`);
  return found;
}

function javaClass(name: string, isUnicode: boolean): string | undefined {
  const [, prefix = '', value = name] = /^(\w+=|Is|In)(.+)$/.exec(name) ?? [];
  const key = value.replaceAll(/[ _-]/g, '').toUpperCase();
  switch (prefix.toLowerCase()) {
    case 'in':
    case 'blk=':
    case 'block=':
      return BLOCKS.get(key);
    case 'sc=':
    case 'script=':
      return script(value);
    case 'gc=':
    case 'general_category=':
      return property(value);
    case 'is':
      return UNICODE_CLASSES.get(key) ?? property(value) ?? script(value);
    default:
      if (name.startsWith('java')) return UNICODE_CLASSES.get(key);
      if (!Object.hasOwn(POSIX_CLASSES, name)) return undefined;
      return (isUnicode ? UNICODE_CLASSES.get(key) : undefined) ?? POSIX_CLASSES[name];
  }
}

/** Java ignores the case of a script's name, and JavaScript does not. */
function script(name: string): string | undefined {
  return property(`sc=${name.toLowerCase().replaceAll(/(?<=^|_)[a-z]/g, (letter) => letter.toUpperCase())}`);
}

/** Returns undefined unless JavaScript knows the property. */
function property(name: string): string | undefined {
  try {
    return new RegExp(`\\p{${name}}`, 'u').source;
  } catch {
    return undefined;
  }
}

/** Each key lists the names of one class. */
function byName(classes: Readonly<Record<string, string>>): ReadonlyMap<string, string> {
  return new Map(
    Object.entries(classes).flatMap(([names, members]) => names.split(' ').map((name) => [name, members] as const)),
  );
}
