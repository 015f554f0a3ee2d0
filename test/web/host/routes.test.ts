import assert from 'node:assert/strict';
import { after, suite, test } from 'node:test';
import { Validator } from '@seriousme/openapi-schema-validator';
import type { RouteOptions } from 'fastify';
import { modules, WebServer } from '../../../src/web/host/index.ts';
import { lonelyServices } from './support/web.ts';

const services = lonelyServices();
const server = await WebServer.create(services, modules);

/**
 * Questions that are not asked with GET, and changes that are always refused. Everyone may send them from everywhere: before a route is
 * added here, make sure that it changes nothing.
 */
const HARMLESS = [
  /^\/_api\/(queries\/:name\/run|alert-preview|search\/(follow|around))$/,
  // Searches, and two routes that are refused.
  /^\/_vector\//,
  /^\/(:topic\/)?_(search|msearch|count|field_caps|refresh|pit)$/,
  /^\/(:topic\/)?_(alias|settings|stats|mget|update_by_query|delete_by_query)$/,
  /^\/_search\/scroll(\/\*)?$/,
  /^\/_(index_template|template|component_template|ingest\/pipeline|ilm\/policy)\/:name$/,
  /^\/v1\/(traces|metrics)$/,
  /^\/mcp$/,
  /^\/_sql(\/explain)?$/,
  /^(\/contexts\/:context)?\/(compatibility\/subjects\/:subject\/versions(\/:version)?|subjects\/:subject)$/,
  /^\/:topic(\/_doc\/:id)?$/,
];

/** Each route by its method and address, without the HEAD that belongs to every GET. */
const routes = server.description.routes.flatMap((route): [string, string, RouteOptions][] =>
  [route.method].flat().flatMap((method) => (method === 'HEAD' ? [] : [[method, route.url, route]])),
);

async function ask(method: string, url: string, headers: Record<string, string>): Promise<string> {
  const path = url.replaceAll(/:\w+(\([^)]*\))?/g, '1').replace('*', 'x');
  const answer = await server.app.inject({ method: method as 'GET', url: path, headers, remoteAddress: '127.0.0.1' });
  return `${answer.statusCode} ${answer.body}`;
}

suite('every route of the web process', () => {
  after(async () => {
    await server.close();
    services.kafka.close();
  });

  test('has a summary and a tag', () => {
    const bare = routes.filter(
      ([, , { schema }]) => schema?.hide !== true && !(schema?.summary && schema.tags?.length),
    );
    assert.deepEqual(
      bare.map(([method, url]) => `${method} ${url}`),
      [],
    );
  });

  test('is part of a valid OpenAPI description', async () => {
    const description = JSON.parse((await ask('GET', '/openapi.json', {})).slice(4));
    const { valid, errors } = await new Validator().validate(description);
    assert.ok(valid, JSON.stringify(errors, null, 1));
    assert.ok(Object.keys(description.paths).length > 2);
  });

  test('changes something only if it says so', () => {
    const open = routes.filter(([method, , { config }]) => method !== 'GET' && config?.access === 'read');
    const unknown = open.filter(([, url]) => !HARMLESS.some((pattern) => pattern.test(url)));
    assert.deepEqual(
      unknown.map(([method, url]) => `${method} ${url}`),
      [],
    );
  });

  const IMITATED = /^(\/contexts\b|\/(subjects|compatibility|schemas|config|mode|v1|iceberg|mcp)\b|\/$)/;
  const isRefusal = ({ schema }: RouteOptions): boolean => schema?.summary?.startsWith('Refused') === true;
  const send = async (method: string, url: string, query: string, payload?: object): Promise<string> => {
    const path = url.replaceAll(/:\w+(\([^)]*\))?/g, '1').replace('*', 'x');
    const answer = await server.app.inject({ method: method as 'GET', url: path + query, ...(payload && { payload }) });
    return `${answer.statusCode} ${answer.body}`;
  };

  test('refuses a parameter that it does not know, unless it imitates a product that ignores it', async () => {
    for (const [method, url, route] of routes) {
      if (IMITATED.test(url) || isRefusal(route)) continue;
      assert.match(await send(method, url, '?unheard=1'), /^400 .*\[unheard\] is not supported/, `${method} ${url}`);
    }
  });

  test('refuses a field that it does not know, unless its handler reads the body', async () => {
    for (const [method, url, { config, schema }] of routes) {
      // The broker knows the names of settings.
      if (IMITATED.test(url) || config?.checksBody === true || (url === '/_api/settings' && schema?.body)) continue;
      assert.match(await send(method, url, '', { unheard: 1 }), /^400 .*(\[unheard\]|no body)/, `${method} ${url}`);
    }
  });

  test('changes nothing for a request that asks for a dry run in a way that it does not know', async () => {
    for (const [method, url, { config, schema }] of routes) {
      if (method === 'GET' || config?.access === 'read') continue;
      const hasOwn = JSON.stringify(schema?.querystring ?? {}).includes('dryRun');
      for (const name of ['dry_run', 'dry-run', ...(hasOwn ? [] : ['dryRun'])])
        assert.match(await send(method, url, `?${name}=true`), /^400 .*\[dry.*not supported/, `${method} ${url}`);
    }
  });

  test('of Elasticsearch that is missing here is not taken for a missing document or index', async () => {
    for (const [method, url] of [
      ['POST', '/logs/_update/1'],
      ['PUT', '/_snapshot/logs'],
      ['PUT', '/_mapping'],
    ] as const)
      assert.match(await send(method, url, '', {}), /^400 .*"root_cause"/, `${method} ${url}`);
    assert.match(await send('GET', '/_api/missing', ''), /^404 /);
    for (const target of ['logs-%2A', 'a,b', '_all'])
      assert.match(await send('POST', `/${target}/_doc`, '', {}), /^400 .*invalid_index_name_exception/, target);
  });

  test('refuses pages of other sites', async () => {
    const page = { host: 'localhost:11092', 'user-agent': 'Mozilla/5.0', origin: 'http://other.example' };
    const form = { ...page, 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'navigate' };
    for (const [method, url] of routes) {
      assert.match(
        await ask(method, url, { ...form, 'sec-fetch-dest': 'iframe' }),
        /^403 .*another site/,
        `${method} ${url}`,
      );
      if (method === 'GET' && (url === '/' || url.startsWith('/assets/'))) continue;
      for (const headers of [page, { ...form, 'sec-fetch-dest': 'document' }])
        assert.match(await ask(method, url, headers), /^403 .*another site/, `${method} ${url}`);
    }
  });

  test('refuses browsers that know this machine by a name of somebody else', async () => {
    const headers = { host: 'other.example:11092', 'user-agent': 'Mozilla/5.0' };
    for (const [method, url] of routes)
      assert.match(await ask(method, url, headers), /^403 .*console\.host\.names/, `${method} ${url}`);
  });
});
