import { type Certificates, pemStore } from './certificates.ts';
import type { KeyMaker } from './key-maker.ts';
import { PLAIN, SCRAM, withPassword } from './password-setups.ts';
import { crossed, mapValues, type Settings, type Setup, type SetupGroup } from './setup.ts';
import { oauthListener, type Providers, tokenClients, tokenSettings } from './token-setups.ts';

const JAAS_FILE = `/* For all listeners. */
KafkaServer {
  ${PLAIN} required
    username="admin" password="of-admin"
    user_admin="of-admin"
    // user_gone="first"
    user_ida="first";
  ${SCRAM} required user_scram="first";
};
own_section.KafkaServer { ${PLAIN} required user_bob="first"; };
KafkaClient { ${PLAIN} required username="client" password="first" user_client="first"; };
`;

/** Settings for all listeners and a JAAS file, and listeners that override them. */
export function generalSetups(keys: KeyMaker, certificates: Certificates, providers: Providers): SetupGroup {
  const { open } = providers;
  return {
    name: 'general settings',
    settings: {
      ...certificates.keyStore,
      ...certificates.trustStore,
      'ssl.client.auth': 'required',
      'ssl.principal.mapping.rules': 'RULE:^CN=(.*?),OU=Services$/$1/L',
      'sasl.enabled.mechanisms': 'PLAIN',
      ...tokenSettings({
        'jwks.endpoint.url': `${open.issuer}/jwks`,
        'expected.audience': 'kafka',
        'expected.issuer': open.issuer,
      }),
    },
    properties: { 'java.security.auth.login.config': keys.file(JAAS_FILE) },
    setups: [...certificateOverrides(certificates), ...jaasOverrides(), ...tokenOverrides(providers)],
  };
}

function certificateOverrides({ clients, issuing }: Certificates): Setup[] {
  const overrides: Record<string, Settings> = {
    'nothing of its own': {},
    'no certificates': { 'ssl.client.auth': 'none' },
    'optional certificates': { 'ssl.client.auth': 'requested' },
    'required certificates': { 'ssl.client.auth': 'required' },
    'another trust store': { 'ssl.client.auth': 'required', ...pemStore('truststore', issuing.certFile) },
    'other rules': { 'ssl.principal.mapping.rules': 'DEFAULT' },
  };
  // Listeners are named with underscores, dashes, and words that settings begin with.
  const styles = ['SSL_OUTSIDE_', 'PLAIN-', 'SASL_SSL_'];
  return crossed({ SSL: 'SSL', SASL_SSL: 'SASL_SSL' } as const, overrides).map(([name, protocol, settings], index) => ({
    name: `general certificates: ${name}`,
    listener: `${styles[index % styles.length]}${index}`,
    protocol,
    settings,
    clients:
      protocol === 'SSL' ? clients : mapValues(clients, (each) => ({ ...each, ...withPassword('ida', 'first') })),
  }));
}

function jaasOverrides(): Setup[] {
  const users = ['ida', 'bob', 'eve', 'gone', 'scram', 'client'];
  const common = {
    protocol: 'SASL_PLAINTEXT',
    clients: Object.fromEntries(users.map((user) => [user, withPassword(user, 'first')])),
  } as const;
  const eve = `${PLAIN} required user_eve="first";`;
  return [
    { ...common, name: 'JAAS file: the section for all listeners', settings: {} },
    { ...common, name: 'JAAS file: a section for the listener', listener: 'OWN_SECTION', settings: {} },
    { ...common, name: 'JAAS file: a setting for the mechanism', settings: { 'plain.sasl.jaas.config': eve } },
    { ...common, name: 'JAAS file: a setting without the mechanism', settings: { 'sasl.jaas.config': eve } },
  ];
}

function tokenOverrides(providers: Providers): Setup[] {
  const audience = (value: string, prefix: string): Settings => tokenSettings({ 'expected.audience': value }, prefix);
  const overrides = {
    'nothing of its own': {},
    'an audience for the listener': audience('wiki', ''),
    'an audience for the mechanism': audience('wiki', 'oauthbearer.'),
    'an audience for each': { ...audience('wiki', ''), ...audience('mail', 'oauthbearer.') },
    'an audience for another mechanism': audience('wiki', 'plain.'),
    'an issuer for the mechanism': tokenSettings({ 'expected.issuer': 'https://tenant.example' }, 'oauthbearer.'),
  };
  return Object.entries(overrides).map(([name, settings]) => ({
    name: `general tokens: ${name}`,
    protocol: 'SASL_PLAINTEXT',
    settings: { ...oauthListener(), ...settings },
    clients: tokenClients(providers),
  }));
}
