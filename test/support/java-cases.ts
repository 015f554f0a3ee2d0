// Inputs for which tools/java-reference.ts records the results of Java and of Kafka's clients.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SeededRandom } from '../../sim/world/random.ts';

export const RECORDED = new URL('../data/java-reference.json', import.meta.url);

const random = new SeededRandom(1);
const PIECES = [...'aabt=:  \t\f#!\\\\\n\né', '\r\n', '\r', '\\\n', '\\u00e4', '\\n'];
const properties = Array.from({ length: 600 }, () =>
  Array.from({ length: random.between(1, 14) }, () => random.pick(PIECES)).join(''),
);

const words = (text: string): string[] => text.split(/\s+/);
const POSIX = words('Lower Upper Alpha Digit Alnum XDigit ASCII Punct Graph Print Blank Cntrl Space');
const NAMES = [
  ...POSIX,
  ...POSIX.map((name) => `Is${name}`),
  ...words(`L Lu Ll Lt M N Nd P Pc S Sc Z Zs C Cc LC IsL IsLu gc=Nd general_category=P IsAlphabetic IsLowercase
    IsUppercase IsTitlecase IsLetter IsHex_Digit IsHexDigit IsPunctuation IsWhite_Space IsWhiteSpace IsControl IsWord
    IsIdeographic IsAssigned IsJoin_Control IsLatin IsGreek IsHan Iscyrillic sc=Hiragana script=ARABIC javaAlphabetic
    javaLowerCase javaUpperCase javaTitleCase javaLetter javaDigit javaISOControl javaLetterOrDigit javaSpaceChar
    javaWhitespace InBasicLatin InBasic_Latin InLatin-1Supplement InLatinExtended-A InLatinExtended-B InGreek
    InCombiningDiacriticalMarks InCyrillic InHebrew InArabic blk=Hiragana block=Katakana InCJKUnifiedIdeographs`),
];
const patterns = [...NAMES.map((name) => `\\p{${name}}`), ...words('\\d \\s \\w \\h \\v')].flatMap((each) => [
  each,
  `(?U)${each}`,
]);
const characters = [
  ...'\0\t\n\v\x1c !$+-09AFZ_afz~\x7f\x85\xa0ª²¿Äßÿāƀǅ\u0301\u0378αΩж\u05d0\u0627\u0663\u180e\u2003\u2007\u200d\u2028€Ⅷⓐあア中Ａ😀',
];

export const VARIABLES = { SECRET: 'from a variable', EMPTY: '' };

/** Writes the files that the providers read. Cases name the folder FOLDER. */
export function writeProvidedFiles(folder: string): void {
  mkdirSync(join(folder, 'mounted'));
  writeFileSync(join(folder, 'mounted/token'), 'with a line break\n');
  writeFileSync(join(folder, 'secrets'), 'key = old\nkey = pä\\\n  ss \nwith\\:colon=c\n');
}

const declared = (name: string, type: string, parameters: Record<string, string> = {}): Record<string, string> => ({
  'config.providers': name,
  [`config.providers.${name}.class`]: `org.apache.kafka.common.config.provider.${type}ConfigProvider`,
  ...Object.fromEntries(
    Object.entries(parameters).map(([key, value]) => [`config.providers.${name}.param.${key}`, value]),
  ),
});
const providers = [
  declared('p', 'EnvVar'),
  declared('p', 'EnvVar', { 'allowlist.pattern': 'SEC.*' }),
  declared('p', 'EnvVar', { 'allowlist.pattern': 'SEC' }),
  declared('p', 'File'),
  declared('p', 'File', { 'allowed.paths': 'FOLDER' }),
  declared('p', 'File', { 'allowed.paths': 'FOLDER/mounted' }),
  declared('p', 'Directory'),
  declared('p', 'Directory', { 'allowed.paths': 'FOLDER/mounted' }),
  declared('other', 'EnvVar'),
].flatMap((settings) =>
  words(`p:SECRET p:EMPTY p:UNSET p::SECRET p:x:SECRET p:FOLDER/secrets:key p:FOLDER/secrets:with:colon
    p:FOLDER/secrets:none p:FOLDER/none:key p:FOLDER/mounted:token p:FOLDER:mounted/token p:FOLDER/mounted:../secrets
    p:FOLDER/mounted/../secrets:key SECRET`).map((name) => ({ ...settings, 'ssl.key.password': `<\${${name}}>` })),
);

export const CASES = { properties, patterns, characters, providers };
