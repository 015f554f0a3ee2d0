import type { ScramName } from '../../../src/security/index.ts';
import { type Attempt, mapValues, type Setup } from './setup.ts';

export const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule';
export const SCRAM = 'org.apache.kafka.common.security.scram.ScramLoginModule';
export const SCRAM_USERS = { max: 'Fläche-12m²-µ', 'a,b=c': 'x"y\\z' };

/** What follows the name of the module, and the name and password that it means. */
const FORMS: Readonly<Record<string, readonly [options: string, user: string, password: string]>> = {
  'double quotes': ['required user_ida="first";', 'ida', 'first'],
  'single quotes': ["required user_ida='p@ss-1';", 'ida', 'p@ss-1'],
  'no quotes': ['required user_ida=first-1.x;', 'ida', 'first-1.x'],
  'quotes of the other kind inside': [`required user_ida='a"b' user_bob="c'd";`, 'ida', 'a"b'],
  'escaped quotes and backslashes': [String.raw`required user_ida="a\"b\\c";`, 'ida', String.raw`a"b\c`],
  'escapes of Java': [String.raw`required user_ida="a\tb\101\q";`, 'ida', 'a\tbAq'],
  'semicolons, blanks and slashes': ['required user_ida=" a; b=c //d /*e*/ #f ";', 'ida', ' a; b=c //d /*e*/ #f '],
  'several lines and comments': [
    'required\n  // user_bob="second"\n  user_ida = "first" /* user_bob="second" */\n;',
    'ida',
    'first',
  ],
  'a name in quotes': ['required "user_ida@example.com"="first";', 'ida@example.com', 'first'],
  'a name with dots and umlauts': ['Sufficient user_jörg.b-1="grün²";', 'jörg.b-1', 'grün²'],
  'a user twice': ['required user_ida="second" user_ida="first";', 'ida', 'first'],
  "the broker's own login": ['required username="bob" password="second" user_ida="first";', 'ida', 'first'],
};

export function withPassword(user: string, password: string, mechanism: 'PLAIN' | ScramName = 'PLAIN'): Attempt {
  return { login: { mechanism, user, password } };
}

/** Forms of sasl.jaas.config, and mechanisms with passwords. */
export function passwordSetups(): Setup[] {
  const forms = Object.entries(FORMS).map(
    ([name, [options, user, password]]): Setup => ({
      name: `JAAS: ${name}`,
      protocol: 'SASL_PLAINTEXT',
      settings: { 'sasl.enabled.mechanisms': 'PLAIN', 'plain.sasl.jaas.config': `${PLAIN} ${options}` },
      clients: {
        right: withPassword(user, password),
        'in quotes': withPassword(user, `'${password}'`),
        'with a line break': withPassword(user, `${password}\n`),
        'in capitals': withPassword(user.toUpperCase(), password),
        'somebody else': withPassword('bob', 'second'),
        'no login': {},
      },
    }),
  );
  const mechanisms = ['SCRAM-SHA-256', 'SCRAM-SHA-512', 'SCRAM-SHA-512,SCRAM-SHA-256', 'PLAIN,SCRAM-SHA-512'];
  return [...forms, ...mechanisms.map(mechanismSetup)];
}

function mechanismSetup(enabled: string): Setup {
  const modules = enabled
    .split(',')
    .map((each) => [
      `${each.toLowerCase()}.sasl.jaas.config`,
      each === 'PLAIN' ? `${PLAIN} required user_ida="first";` : `${SCRAM} required user_ida="first";`,
    ]);
  const logins = {
    'SHA-256': ['max', SCRAM_USERS.max, 'SCRAM-SHA-256'],
    'SHA-512': ['max', SCRAM_USERS.max, 'SCRAM-SHA-512'],
    'a normalized password': ['max', SCRAM_USERS.max.normalize('NFKC'), 'SCRAM-SHA-512'],
    'a name with a comma': ['a,b=c', SCRAM_USERS['a,b=c'], 'SCRAM-SHA-512'],
    'a user of JAAS with SCRAM': ['ida', 'first', 'SCRAM-SHA-512'],
    'a user of JAAS with PLAIN': ['ida', 'first', 'PLAIN'],
    'a user of SCRAM with PLAIN': ['max', SCRAM_USERS.max, 'PLAIN'],
  } as const;
  return {
    name: `mechanisms: ${enabled}`,
    protocol: 'SASL_PLAINTEXT',
    settings: { 'sasl.enabled.mechanisms': enabled, ...Object.fromEntries(modules) },
    clients: mapValues(logins, ([user, password, mechanism]) => withPassword(user, password, mechanism)),
  };
}
