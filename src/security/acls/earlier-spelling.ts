// Release 0.2 wrote the subjects of certificates with OpenSSL's names of attributes, and with special characters escaped
// twice. ACLs that were stored in that spelling are read in Kafka's too, so that no Deny stops matching.
import { escapedValue } from '../tls/distinguished-name.ts';
import { AclPermission, type AclRule } from './acl.ts';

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
const NAMES = [...ATTRIBUTES.keys(), 'street'].join('|');
/** A mapping rule may have left only a value, and may have changed the case. */
const ATTRIBUTE = new RegExp(String.raw`^(?:(CN|C|L|ST|O|OU|UID|DC|${NAMES}|\d+(?:\.\d+)+)=)?(.*)$`, 'is');
/** A value as OpenSSL escapes it. */
const VALUE = /^(?![# ])(?:[^,+"\\<>;]|\\[,+"\\<>;# ]|\\[01][\dA-F])*$/i;

/** Kafka's names for what release 0.2 called `name`; none if it is spelled as in Kafka. */
function currentNames(name: string): string[] {
  const lines = (name.match(/(?:[^,\\]|\\.)+/gs) ?? []).map((line) => line.replaceAll(/\\(.)/gs, '$1'));
  if (lines.map((line) => line.replaceAll(/[,+"\\<>;]/g, '\\$&')).join(',') !== name) return [];
  const parts = lines.map((line) => line.split(' + ').map((each) => ATTRIBUTE.exec(each)!));
  if (!parts.flat().every(([, , value]) => VALUE.test(value!))) return [];
  const spelled = (type: number): string =>
    parts.map((part) => part.map(([, key, value]) => attributeText(key, value!, type)).join('+')).join(',');
  return [...new Set([spelled(UTF8), spelled(PRINTABLE)])].filter((each) => each !== name);
}

function attributeText(key: string | undefined, escaped: string, usualType: number): string {
  const value = escaped.replaceAll(
    /\\(?:([01].)|(.))/g,
    (_, hex, plain) => plain ?? Buffer.from(hex, 'hex').toString(),
  );
  if (key === undefined) return escapedValue(value);
  const known = ATTRIBUTES.entries().find(([name]) => name.toLowerCase() === key.toLowerCase())?.[1];
  if (known === undefined && !/^\d/.test(key)) return `${key === 'street' ? 'STREET' : key}=${escapedValue(value)}`;
  const [id, type = usualType] = known ?? [key];
  const bytes = Buffer.from(value);
  const head = Buffer.from(bytes.length < 128 ? [type, bytes.length] : [type, 0x81, bytes.length]);
  return `${id}=#${Buffer.concat([head, bytes]).toString('hex')}`;
}

/** Kafka's spellings of a principal that is clearly a subject as release 0.2 wrote it; none for any other. */
export function respelled(principal: string): string[] {
  const name = /^User:(.+)$/s.exec(principal)?.[1] ?? '';
  const isSubject = name.includes('\\') || ATTRIBUTE.exec(name)![1] !== undefined;
  return isSubject ? currentNames(name).map((each) => `User:${each}`) : [];
}

/** A stored ACL, and its copies in Kafka's spelling. A Deny also gets one if its name may be that of a SASL user. */
export function withRespelled(acl: AclRule): AclRule[] {
  const { principal, permission } = acl;
  const isDeny = permission === AclPermission.Deny && principal.startsWith('User:');
  const others = isDeny ? currentNames(principal.slice(5)).map((each) => `User:${each}`) : respelled(principal);
  return [acl, ...others.map((each) => ({ ...acl, principal: each }))];
}

/** Whether the pattern of a mapping rule expects the spelling of release 0.2. */
export function expectsEarlierSpelling(pattern: string): boolean {
  return new RegExp(String.raw`(?<![A-Za-z])(?:${NAMES})=|\\{6}`).test(pattern);
}
