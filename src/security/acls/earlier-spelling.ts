// Release 0.2 wrote the subjects of certificates with OpenSSL's names of attributes, and with special characters escaped
// twice. A stored Deny or quota is compared with a user by attributes and decoded values, so that none stops matching.
import { escapedValue, textOf } from '../tls/distinguished-name.ts';
import type { AclRule } from './acl.ts';

const [UTF8, PRINTABLE, IA5] = [12, 19, 22];
/** Java writes these as an id and the encoded value. Without a string type, the issuer has chosen one of two. */
const ATTRIBUTES: ReadonlyMap<string, readonly [id: string, type?: number]> = new Map([
  ['emailAddress', ['1.2.840.113549.1.9.1', IA5]],
  ['unstructuredName', ['1.2.840.113549.1.9.2']],
  ['SN', ['2.5.4.4']],
  ['serialNumber', ['2.5.4.5', PRINTABLE]],
  ['title', ['2.5.4.12']],
  ['description', ['2.5.4.13']],
  ['businessCategory', ['2.5.4.15']],
  ['postalCode', ['2.5.4.17']],
  ['name', ['2.5.4.41']],
  ['GN', ['2.5.4.42']],
  ['initials', ['2.5.4.43']],
  ['generationQualifier', ['2.5.4.44']],
  ['dnQualifier', ['2.5.4.46', PRINTABLE]],
  ['pseudonym', ['2.5.4.65']],
  ['role', ['2.5.4.72']],
  ['organizationIdentifier', ['2.5.4.97']],
  ['jurisdictionL', ['1.3.6.1.4.1.311.60.2.1.1']],
  ['jurisdictionST', ['1.3.6.1.4.1.311.60.2.1.2']],
  ['jurisdictionC', ['1.3.6.1.4.1.311.60.2.1.3', PRINTABLE]],
]);
const IDS = new Map(ATTRIBUTES.entries().map(([name, [id]]) => [name.toLowerCase(), id]));
const KEYWORD = /^(?:CN|C|L|ST|O|OU|UID|DC|STREET)$/i;
const ID = /^\d+(?:\.\d+)+$/;
/** A mapping rule may have left only a value, and may have changed the case. */
const ATTRIBUTE = /^(?:([A-Za-z][\w-]*|\d+(?:\.\d+)+)=)?(.*)$/s;
/** A value as OpenSSL escapes it. */
const VALUE = /^(?![# ])(?:[^,+"\\<>;]|\\[,+"\\<>;# ]|\\[01][\dA-F])*$/i;

interface Attribute {
  readonly key: string | undefined;
  readonly value: string;
}

const unescaped = (text: string): string =>
  text.replaceAll(/\\(?:([01][\dA-F])|(.))/gis, (_, hex, plain) => plain ?? Buffer.from(hex, 'hex').toString());
/** The id of a key that Java writes as one, if it is known. */
const idOf = (key: string): string | undefined => (ID.test(key) ? key : IDS.get(key.toLowerCase()));
const isUnknown = (key: string | undefined): boolean =>
  key !== undefined && !KEYWORD.test(key) && idOf(key) === undefined;

/** The parts of a name; undefined if release 0.2 cannot have written it. */
function earlierParts(name: string): Attribute[][] | undefined {
  const lines = (name.match(/(?:[^,\\]|\\.)+/gs) ?? []).map((line) => line.replaceAll(/\\(.)/gs, '$1'));
  if (lines.map((line) => line.replaceAll(/[,+"\\<>;]/g, '\\$&')).join(',') !== name) return undefined;
  const parts = lines.map((line) => line.split(' + ').map((each) => ATTRIBUTE.exec(each)!));
  if (!parts.flat().every(([, , value]) => VALUE.test(value!))) return undefined;
  return parts.map((part) => part.map(([, key, value]) => ({ key, value: unescaped(value!) })));
}

/** Both spellings agree on all other names. */
export function mayHaveEarlierName(current: string): boolean {
  return /[#\\+]|STREET=/.test(current);
}

/** Whether release 0.2 may have written `stored` for the user that is now called `current`. What is uncertain matches. */
export function isEarlierName(stored: string, current: string): boolean {
  if (!mayHaveEarlierName(current)) return false;
  const earlier = earlierParts(stored)?.flat();
  const attributes = (current.match(/(?:[^,+\\]|\\.)+/gs) ?? []).map((each) => ATTRIBUTE.exec(each)!);
  if (earlier?.length !== attributes.length) return false;
  // A rule's change of case has not reached the text in an encoded value.
  const inCase = (text: string): string[] => [
    text,
    ...(stored === stored.toLowerCase() ? [text.toLowerCase()] : []),
    ...(stored === stored.toUpperCase() ? [text.toUpperCase()] : []),
  ];
  return earlier.every(({ key, value }, at) => {
    const [, currentKey, text] = attributes[at]!;
    // A rule has left a value that looks like an attribute.
    if (key !== undefined && currentKey === undefined) return unescaped(text!) === `${key}=${value}`;
    if (!isSameKey(key, currentKey)) return false;
    if (!/^#(?:[\dA-F]{2}){2,}$/i.test(text!)) return unescaped(text!) === value;
    const texts = decodedTexts(Buffer.from(text!.slice(1), 'hex'));
    return texts === undefined ? key !== undefined : texts.flatMap(inCase).includes(value);
  });
}

function isSameKey(earlier: string | undefined, current: string | undefined): boolean {
  if (earlier === undefined || current === undefined) return earlier === current;
  if (ID.test(current)) return isUnknown(earlier) || idOf(earlier) === current;
  return earlier === current || (earlier === 'street' && current === 'STREET');
}

/** What OpenSSL may have read in an encoded value; undefined for a rare type. */
function decodedTexts(encoded: Buffer): string[] | undefined {
  const content = encoded.subarray(2 + Math.max(0, encoded[1]! - 0x80));
  const text = textOf({ tag: encoded[0]!, content });
  return text === undefined ? undefined : [text, content.toString('latin1')];
}

/** Whether a name in the spelling of release 0.2 has an attribute that matches any with the same value. */
export function hasUnknownAttribute(name: string): boolean {
  return earlierParts(name)?.some((part) => part.some(({ key }) => isUnknown(key))) === true;
}

function attributeText({ key, value }: Attribute, usualType: number): string {
  if (key === undefined) return escapedValue(value);
  const id = idOf(key);
  if (id === undefined) return `${key === 'street' ? 'STREET' : key}=${escapedValue(value)}`;
  const type = ATTRIBUTES.values().find(([known]) => known === id)?.[1] ?? usualType;
  const bytes = Buffer.from(value);
  const head = Buffer.from(bytes.length < 128 ? [type, bytes.length] : [type, 0x81, bytes.length]);
  return `${id}=#${Buffer.concat([head, bytes]).toString('hex')}`;
}

/** Kafka's usual spellings of a principal that is clearly a subject as release 0.2 wrote it; none for any other. */
export function respelled(principal: string): string[] {
  const name = /^User:(.+)$/s.exec(principal)?.[1] ?? '';
  const parts = earlierParts(name);
  if (parts === undefined || hasUnknownAttribute(name)) return [];
  if (!name.includes('\\') && parts[0]?.[0]?.key === undefined) return [];
  const spelled = (type: number): string =>
    `User:${parts.map((part) => part.map((each) => attributeText(each, type)).join('+')).join(',')}`;
  return [...new Set([spelled(UTF8), spelled(PRINTABLE)])].filter((each) => each !== principal);
}

/** A stored ACL, and its copies in Kafka's spelling. An Allow holds only through these, so it never names another user. */
export function withRespelled(acl: AclRule): AclRule[] {
  return [acl, ...respelled(acl.principal).map((principal) => ({ ...acl, principal }))];
}

/** Whether the pattern of a mapping rule expects the spelling of release 0.2. OpenSSL's other names are in camel case. */
export function expectsEarlierSpelling(pattern: string): boolean {
  const keys = pattern.replaceAll(/\\./g, ' ').match(/[A-Za-z]\w+(?==)/g) ?? [];
  const isEarlier = (key: string): boolean =>
    ATTRIBUTES.has(key) || key === 'street' || (/^[a-z]/.test(key) && !KEYWORD.test(key));
  return keys.some(isEarlier) || /\\{6}/.test(pattern);
}
