import { isUtf8 } from 'node:buffer';
import type { X509Certificate } from 'node:crypto';
import { type DerElement, DerTag, derAt, objectId, readDer } from './der.ts';

/** The attributes that RFC 2253 has names for. Java writes others, such as an email address, as numeric OIDs. */
const KEYWORDS: Readonly<Record<string, string>> = {
  '2.5.4.3': 'CN',
  '2.5.4.6': 'C',
  '2.5.4.7': 'L',
  '2.5.4.8': 'ST',
  '2.5.4.9': 'STREET',
  '2.5.4.10': 'O',
  '2.5.4.11': 'OU',
  '0.9.2342.19200300.100.1.1': 'UID',
  '0.9.2342.19200300.100.1.25': 'DC',
};
/** UTF8String, PrintableString, T61String, IA5String and GeneralString. */
const BYTE_STRINGS: ReadonlySet<number> = new Set([12, 19, 20, 22, 27]);
const BMP_STRING = 30;

/**
 * The subject as Java's X500Principal writes it (RFC 2253): the most specific part first, as in `CN=shop,O=Acme\,
 * Inc.`.
 */
export function distinguishedName({ raw }: X509Certificate): string {
  // The fields are: version (absent in version 1), serial number, algorithm, issuer, validity, subject.
  const subject = derAt(raw, 0, 0, derAt(raw, 0, 0, 0).tag === DerTag.Context0 ? 5 : 4);
  return readDer(subject.content)
    .reverse()
    .map((part) => readDer(part.content).map(attributeText).join('+'))
    .join(',');
}

function attributeText({ content }: DerElement): string {
  const [id, value] = [objectId(derAt(content, 0).content), derAt(content, 1)];
  const [keyword, text] = [KEYWORDS[id], textOf(value)];
  if (keyword === undefined || text === undefined) return `${keyword ?? id}=#${value.encoded.toString('hex')}`;
  return `${keyword}=${escapedValue(text)}`;
}

export function escapedValue(text: string): string {
  return text
    .replaceAll(/[,=+<>#;"\\]/g, '\\$&')
    .replaceAll('\0', '\\00')
    .replaceAll(/^[ \r]+|[ \r]+$/g, (blanks) => blanks.replaceAll(/[ \r]/g, '\\$&'));
}

export function textOf({ tag, content }: Pick<DerElement, 'tag' | 'content'>): string | undefined {
  if (tag === BMP_STRING) return new TextDecoder('utf-16be').decode(content);
  return BYTE_STRINGS.has(tag) ? content.toString(isUtf8(content) ? 'utf8' : 'latin1') : undefined;
}
