import { type Certificates, showing } from './certificates.ts';
import type { KeyMaker } from './key-maker.ts';
import { mapValues, type Setup } from './setup.ts';

/** As OpenSSL takes them. */
const SUBJECTS = {
  service: '/C=US/O=Example/OU=Services/CN=Shop',
  laptop: '/C=US/O=Example/OU=Laptops/CN=anna',
  'only a name': '/CN=solo',
  comma: '/C=US/O=Example, Inc./CN=shop',
  'mail address': '/O=Example/CN=anna/emailAddress=anna@example.com',
  'special characters': String.raw`/O=a\+b "c" <d>; e=f #g \\h/CN=#first`,
  'blanks at the ends': '/O= wide /CN=two words',
  umlauts: '/O=Müller/CN=東京',
  'directory attributes': '/DC=com/DC=example/UID=jdoe/street=Main 1/L=Town/ST=State/CN=John',
  'attributes without a keyword': '/serialNumber=42/title=Chief/SN=Doe/CN=john',
  'two values in one part': '/O=Example/CN=shop+OU=Services',
};

const RULES = [
  'DEFAULT',
  'RULE:^CN=(.*?),OU=Services,.*$/$1/',
  'RULE:^CN=(.*?),OU=Services,.*$/$1/L,DEFAULT',
  'RULE:^CN=(.*?),OU=(.*?),O=(.*?),C=(.*?)$/$1@$2/U, RULE:^CN=([^,]*)$/$1/ , DEFAULT',
  'RULE:^.*[Cc][Nn]=([a-zA-Z0-9.]*).*$/$1/L',
  'RULE:(?i)^cn=(.*?),ou=services.*$/$1/',
  'RULE:^CN=(?i)SHOP(?-i),OU=S.*|^CN=solo/known/',
  // biome-ignore lint/suspicious/noTemplateCurlyInString: Java's references to named groups
  'RULE:^CN=(?<user>[^,]+),OU=(?<unit>[^,]+).*$/${unit}.${user}/',
  String.raw`RULE:^CN=(\p{Alpha}+)(,.*)?$/$1/`,
  String.raw`RULE:^CN=(\p{L}+),O=\P{Digit}+$/$1/`,
  String.raw`RULE:\ACN=(\w+),\QO=Example\, Inc.\E,C=US\z/$1/`,
  'RULE:^CN=([^,]++),(?>OU|O)=.*+$/$1/',
  'RULE:^CN=([a-z&&[^s]]+),.*$/$1/',
  'RULE:^(?!.*OU=Laptops)CN=([^,]+).*$/$1/',
  String.raw`RULE:^CN=([^,]+),OU=([^,]+),.*$/$2\/$1\$/`,
  'RULE:^CN=([^,]+).*$/$1-$2-$10/',
  'RULE:^CN=solo$/[$0]/',
  'RULE:.*Services.*/service/',
  'RULE:CN=(.*?),.*/$1/,RULE:CN=(.*?)/$1/',
  String.raw`RULE:^1\.2\.840\.113549\.1\.9\.1=#\p{XDigit}+,CN=([\w\-\.]+),.*$/$1/`,
  String.raw`RULE:^CN=((?:[^,\\]|\\.)*),O=((?:[^,\\]|\\.)*).*$/$1 of $2/`,
];

/** Names in certificates, and mapping rules. */
export function nameSetups(keys: KeyMaker, { root, keyStore, trustStore }: Certificates): Setup[] {
  const clients = {
    ...mapValues(SUBJECTS, (subject) => showing(keys.certificate(subject, { issuer: root }))),
    'older types of strings': showing(keys.certificate(SUBJECTS.umlauts, { issuer: root, strings: 'default' })),
    'no certificate': showing(),
  };
  return RULES.map((rules) => ({
    name: `rules: ${rules}`,
    protocol: 'SSL',
    settings: { ...keyStore, ...trustStore, 'ssl.client.auth': 'required', 'ssl.principal.mapping.rules': rules },
    clients,
  }));
}
