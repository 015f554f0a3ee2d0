import assert from 'node:assert/strict';
import { test } from 'node:test';
import { consoleLoginSettings } from '../../../src/config/schema/console-login.ts';
import { checkReport } from '../../../src/server/review/report.ts';
import { reviewSecurity } from '../../../src/server/review/review.ts';
import { options } from '../../config/support.ts';

type Settings = Readonly<Record<string, string>>;

const LOGINS = {
  listeners: 'SASL_PLAINTEXT://:9092',
  'sasl.enabled.mechanisms': 'PLAIN',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
};
const PROVIDER = {
  'console.url': 'https://tools.example/kafka',
  'console.oidc.issuer': 'https://id.example/realms/main',
  'console.oidc.client.id': 'console',
  'console.oidc.client.secret': 'sesame',
};
const COMPLETE = { ...LOGINS, ...PROVIDER };

const optionsOf = (settings: Settings) =>
  options(Object.entries(settings).flatMap((pair) => ['--set', pair.join('=')]));
const warningsOf = (settings: Settings): string => reviewSecurity(optionsOf(settings)).warnings.join('\n');

test('the check shows the redirect URI, and not the secret', () => {
  const report = checkReport(optionsOf(COMPLETE), 'text', 0);
  assert.match(report, /as User:sso:<sub> .* redirect URI https:\/\/tools\.example\/kafka\/_session\/callback/);
  assert.doesNotMatch(report, /sesame|console\.\S+ has no effect/);
});

test('settings without an effect are named', () => {
  for (const { name, defaultValue } of consoleLoginSettings.filter(({ name }) =>
    /^console\.oidc\.(?!issuer)/.test(name),
  ))
    assert.match(warningsOf({ ...LOGINS, [name]: defaultValue || 'x' }), new RegExp(`${name} has no effect: without`));
  assert.match(warningsOf({ 'console.session.lifetime.ms': '60000' }), /lifetime\.ms has no effect/);
  assert.match(warningsOf({ ...COMPLETE, 'search.port': '-1' }), /console\.oidc\.issuer has no effect/);
});

test('incomplete and unsafe settings are refused', () => {
  const refusals: readonly (readonly [Settings, RegExp])[] = [
    [{ ...LOGINS, 'console.oidc.issuer': 'https://id.example' }, /set console\.oidc\.client\.id and console\.url/],
    [PROVIDER, /needs a listener with logins/],
    [{ ...COMPLETE, 'console.oidc.issuer': 'http://id.example' }, /console\.oidc\.issuer: it must be an https/],
    [{ ...COMPLETE, 'console.oidc.issuer': 'https://id.example/.well-known/openid-configuration' }, /it must be/],
    [{ ...COMPLETE, 'console.url': 'https://tools.example/?a' }, /console\.url: it must be/],
    [{ ...COMPLETE, 'console.oidc.required.claims': 'hd' }, /as CLAIM=VALUE/],
    [{ ...COMPLETE, 'console.oidc.user.prefix': 'a' }, /ends with a colon/],
    [{ ...COMPLETE, 'console.oidc.truststore.location': '/no/such.pem' }, /Cannot use \/no\/such\.pem/],
  ];
  for (const [settings, message] of refusals) assert.throws(() => warningsOf(settings), message);
});

test('settings that admit more than they seem to have a warning', () => {
  assert.match(warningsOf({ ...COMPLETE, 'authorizer.class.name': '' }), /at id\.example may do everything/);
  assert.match(warningsOf({ ...COMPLETE, 'allow.everyone.if.no.acl.found': 'true' }), /all resources without ACLs/);
  assert.match(warningsOf({ ...COMPLETE, 'console.oidc.issuer': 'https://accounts.google.com' }), /Private Google/);
  assert.match(warningsOf({ ...COMPLETE, 'console.oidc.user.prefix': '' }), /prefix is empty/);
  assert.match(warningsOf({ ...COMPLETE, 'console.url': 'http://tools.example' }), /cookies can be read/);
});
