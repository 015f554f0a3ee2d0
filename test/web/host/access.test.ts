import assert from 'node:assert/strict';
import { test } from 'node:test';
import { refusalOf } from '../../../src/web/host/access.ts';

const local = '127.0.0.1';
const remote = '10.0.0.7';
const program = { host: 'kafka-1:11092', 'user-agent': 'curl/8.0' };
const browser = { host: 'localhost:11092', 'user-agent': 'Mozilla/5.0' };
const rules = { changes: 'local', hostNames: ['kafka-1'] };
const all = { ...rules, changes: 'all' };
const none = { ...rules, changes: 'none' };
const proxied = { ...program, 'x-forwarded-for': remote };
const ownPage = { ...browser, origin: 'http://localhost:11092' };
const otherPage = { ...browser, origin: 'http://other.example' };
const otherForm = { ...browser, 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'navigate' };
const otherImage = { ...browser, 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'no-cors' };
const otherPort = { ...browser, 'sec-fetch-site': 'same-site', 'sec-fetch-mode': 'cors' };
const behindProxy = { ...browser, origin: 'https://kafka.example', 'x-forwarded-host': 'kafka.example' };
const unknownName = { ...browser, host: 'other.example:11092' };
const hiddenBrowser = { host: 'other.example:11092', 'user-agent': 'curl/8.0', 'accept-language': 'de' };
const typed = { ...browser, 'sec-fetch-site': 'none', 'sec-fetch-mode': 'navigate' };
const prefetch = { ...typed, 'sec-purpose': 'prefetch' };
const plain = { ...browser, host: 'kafka-1:11092', 'accept-language': 'en' };
const nodeFetch = { host: 'registry.internal:8081', 'accept-language': '*', 'sec-fetch-mode': 'cors' };

const cases = [
  ['programs may read from everywhere', 'GET', remote, program, 'read', rules, undefined],
  ['programs may register schemas from everywhere', 'POST', remote, program, 'program', rules, undefined],
  ['programs may use any name of the server', 'GET', remote, nodeFetch, 'read', rules, undefined],
  ['changes are for the local machine', 'POST', remote, program, 'change', rules, /console\.changes = all/],
  ['changes from the local machine', 'POST', local, program, 'change', rules, undefined],
  ['changes from the local machine, by IPv6', 'POST', '::ffff:127.0.0.1', program, 'change', rules, undefined],
  ['a proxy hides where its client is', 'POST', local, proxied, 'change', rules, /console\.changes/],
  ['changes from everywhere', 'POST', remote, program, 'change', all, undefined],
  ['no changes at all', 'POST', local, program, 'change', none, /none/],
  ['a page of the console', 'POST', local, ownPage, 'change', rules, undefined],
  ['a page of another site', 'POST', local, otherPage, 'change', rules, /another site/],
  ['a page without an origin', 'POST', local, { ...browser, origin: 'null' }, 'program', rules, /another site/],
  ['a page of another site that reads', 'GET', local, otherPage, 'read', rules, /another site/],
  ['an image in a page of another site', 'GET', local, otherImage, 'read', rules, /another site/],
  ['a page of another server on this machine', 'POST', local, otherPort, 'read', rules, /another site/],
  ['a form of another site', 'POST', local, otherForm, 'program', rules, /another site/],
  ['a link of another site to a route', 'GET', local, otherForm, 'read', rules, /another site/],
  ['a route that another site has loaded in advance', 'GET', local, prefetch, 'read', rules, /another site/],
  ['an address that the user has typed', 'GET', local, typed, 'read', rules, undefined],
  ['without HTTPS, a browser that names no site', 'GET', remote, plain, 'read', rules, /without HTTPS/],
  [
    'without HTTPS, a frame of another site',
    'GET',
    remote,
    { ...plain, referer: 'http://other.example/' },
    'read',
    rules,
    /without HTTPS/,
  ],
  [
    'without HTTPS, a download in the console',
    'GET',
    remote,
    { ...plain, referer: 'http://kafka-1:11092/' },
    'read',
    rules,
    undefined,
  ],
  [
    'without HTTPS, a script of the console',
    'GET',
    remote,
    { ...plain, 'x-requested-with': 'chronik' },
    'read',
    rules,
    undefined,
  ],
  ['behind a proxy with another name', 'POST', local, behindProxy, 'program', rules, undefined],
  ['a name that points here without our knowledge', 'GET', local, unknownName, 'read', rules, /console\.host\.names/],
  ['a page that claims to be a program', 'GET', local, hiddenBrowser, 'read', rules, /console\.host\.names/],
  ['a browser that uses an address', 'GET', remote, { ...browser, host: '[::1]:11092' }, 'read', rules, undefined],
  ['a browser that uses a known name', 'GET', remote, { ...browser, host: 'KAFKA-1:11092' }, 'read', rules, undefined],
] as const;

for (const [title, method, address, headers, access, itsRules, expected] of cases) {
  test(title, () => {
    const refusal = refusalOf({ method, address, headers }, access, itsRules);
    if (expected === undefined) assert.equal(refusal, undefined);
    else assert.match(refusal ?? 'allowed', expected);
  });
}

test("another site can open the console's page in a window, and not in a frame", () => {
  const open = (headers: object) =>
    refusalOf({ method: 'GET', address: local, headers: { ...headers }, isLinkable: true }, 'read', rules);
  assert.equal(open({ ...otherForm, 'sec-fetch-dest': 'document' }), undefined);
  assert.equal(open(plain), undefined);
  for (const dest of ['iframe', 'frame', 'object', 'embed'])
    assert.match(open({ ...otherForm, 'sec-fetch-dest': dest }) ?? 'allowed', /another site/);
});
