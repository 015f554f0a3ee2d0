// Single sign-on with a real Keycloak: roles and groups as its mappers send them, and required claims.
// Needs `compat/setup.sh keycloak`.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { freePort } from '../../test/support/free-port.ts';
import { Site } from '../../test/support/sign-on/site.ts';
import { Visitor } from '../../test/support/sign-on/visitor.ts';
import { equal, expect, until } from '../../test/support/system/expect.ts';
import { cacheRoot } from '../../test/support/system/paths.ts';
import { printTotals } from '../support/verdict.ts';

const CLIENT = { clientId: 'chronik-console_1.example', secret: 'se-cr_et. +:%ü' };
const PASSWORD = 'password';

const port = await freePort();
const keycloakUrl = `http://127.0.0.1:${port}`;
const keycloak = spawn(
  join(cacheRoot, 'keycloak', 'bin', 'kc.sh'),
  ['start-dev', '--db=dev-mem', '--http-host=127.0.0.1', `--http-port=${port}`, '--log-level=warn'],
  {
    stdio: ['ignore', 'inherit', 'inherit'],
    env: {
      ...process.env,
      JAVA_OPTS_APPEND: '-XX:TieredStopAtLevel=1',
      KC_BOOTSTRAP_ADMIN_USERNAME: 'admin',
      KC_BOOTSTRAP_ADMIN_PASSWORD: PASSWORD,
    },
  },
);

async function adminToken(): Promise<string | undefined> {
  const body = new URLSearchParams({
    grant_type: 'password',
    client_id: 'admin-cli',
    username: 'admin',
    password: PASSWORD,
  });
  const response = await fetch(`${keycloakUrl}/realms/master/protocol/openid-connect/token`, { method: 'POST', body });
  return ((await response.json()) as { access_token?: string }).access_token;
}

async function create(path: string, resource: object): Promise<void> {
  const headers = { authorization: `Bearer ${await adminToken()}`, 'content-type': 'application/json' };
  const response = await fetch(`${keycloakUrl}/admin/${path}`, {
    method: 'POST',
    headers,
    body: JSON.stringify(resource),
  });
  expect(response.ok, `POST ${path}: ${response.status} ${await response.text()}`);
}

function user(username: string, team?: string): object {
  const teams = team === undefined ? [] : [team];
  const profile = { firstName: username, lastName: 'Example', email: `${username}@example.com`, emailVerified: true };
  const credentials = [{ type: 'password', value: PASSWORD }];
  return { username, enabled: true, ...profile, credentials, realmRoles: teams, groups: teams };
}

function addMapper(protocolMapper: string, config: object): Promise<void> {
  return create('realms/main/clients/console/protocol-mappers/models', {
    name: protocolMapper,
    protocol: 'openid-connect',
    protocolMapper,
    config: { 'id.token.claim': 'true', ...config },
  });
}

/** Signs in through Keycloak's form. Returns the topics that the user sees, or why the console has refused the user. */
async function topicsOf(site: Site, username: string): Promise<unknown> {
  const visitor = new Visitor(site.url);
  const { body: form } = await visitor.ask(await visitor.next('_session/oidc'));
  const response = await fetch(/action="([^"]+)"/.exec(form)![1]!.replaceAll('&amp;', '&'), {
    method: 'POST',
    redirect: 'manual',
    headers: { cookie: [...visitor.cookies].map((pair) => pair.join('=')).join('; ') },
    body: new URLSearchParams({ username, password: PASSWORD }),
  });
  await visitor.next(response.headers.get('location')!);
  return (await visitor.ask('_session')).body.problem ?? (await visitor.topics());
}

async function check(site: Site, title: string, settings: object, expected: Record<string, unknown>): Promise<void> {
  await site.stopNode(1);
  Object.assign(site.settings, settings);
  await site.startNode(1);
  for (const [name, topics] of Object.entries(expected)) equal(await topicsOf(site, name), topics, `${title}: ${name}`);
  console.log(`ok      ${title}`);
}

try {
  await using site = await Site.start(1, () => ({
    'console.oidc.issuer': `${keycloakUrl}/realms/main`,
    'console.oidc.client.id': CLIENT.clientId,
    'console.oidc.client.secret': CLIENT.secret,
  }));
  await until(240_000, 'Keycloak has started', async () => (await adminToken().catch(() => undefined)) !== undefined);
  const teams = [{ name: 'billing' }, { name: 'interns' }];
  await create('realms', {
    realm: 'main',
    enabled: true,
    roles: { realm: teams },
    groups: teams,
    users: [user('ada', 'billing'), user('bob', 'interns'), user('carl')],
    clients: [{ id: 'console', ...CLIENT, redirectUris: [`${site.url}_session/callback`] }],
  });
  for (const topic of ['orders', 'secret']) await site.acl('User:*', 'Read', topic);
  for (const group of ['interns', '/interns']) await site.acl(`Group:${group}`, 'All', 'secret', 'Deny');
  const [all, some] = [['orders', 'secret'], ['orders']];

  const roles = { 'console.oidc.groups.claim': 'realm_access.roles' };
  await check(site, 'roles that are only in the access token lift no denial', roles, { ada: some, bob: some });
  expect(
    site.log.some(({ message }) => message.includes('no claim "realm_access.roles"')),
    'no warning of the missing claim',
  );
  await addMapper('oidc-usermodel-realm-role-mapper', { 'claim.name': 'realm_access.roles', multivalued: 'true' });
  await check(site, 'roles in the ID token', roles, { ada: all, bob: some });
  await addMapper('oidc-group-membership-mapper', { 'claim.name': 'groups', 'full.path': 'true' });
  await check(site, 'groups by path', { 'console.oidc.groups.claim': 'groups' }, { ada: all, bob: some, carl: some });
  const refused = `this account's claim "groups" has none of the values in console.oidc.required.claims`;
  const required = { 'console.oidc.required.claims': 'groups=/billing' };
  await check(site, 'a required claim', required, { ada: all, bob: refused, carl: refused });
  printTotals(4, 0);
} finally {
  if (keycloak.kill()) await once(keycloak, 'exit');
}
