import assert from 'node:assert/strict';
import { Ajv } from 'ajv';
import { registryModule } from '../../../src/web/registry/index.ts';
import { startWeb } from '../host/support/web.ts';

export const record = (name: string, ...fields: (readonly [name: string, type: unknown, more?: object])[]): string =>
  JSON.stringify({ type: 'record', name, fields: fields.map(([name, type, more]) => ({ name, type, ...more })) });

/** The schema of an answer, closed, so that a field which it does not name is noticed. */
function closed(schema: object): object {
  return JSON.parse(JSON.stringify(schema), (name, value) =>
    name !== 'properties' && value?.type === 'object' ? { additionalProperties: false, ...value } : value,
  );
}

/** An empty registry. Each answer is checked against /openapi.json. */
export async function startRegistry() {
  const web = await startWeb([registryModule]);
  const { paths } = (await web.request('/openapi.json')).body;
  const ajv = new Ajv();
  const checkAnswer = (method: string, url: string, answer: unknown): void => {
    const path = Object.keys(paths).find((each) =>
      new RegExp(`^${each.replace(/\{\w+\}/g, '[^/]+')}(\\?|$)`).test(url),
    );
    const { schema } = paths[path!][method.toLowerCase()].responses[200].content['application/json'];
    assert(ajv.validate(closed(schema), answer), `${method} ${url}: ${ajv.errorsText()} in ${JSON.stringify(answer)}`);
  };
  /** The answer, or Confluent's code of the error. */
  const send = async (method: string, url: string, body?: unknown) => {
    const { status, body: answer } = await web.request(url, { method, body });
    if (status === 200) checkAnswer(method, url, answer);
    return status < 300 ? answer : answer.error_code;
  };
  return {
    web,
    paths,
    send,
    get: (url: string) => send('GET', url),
    register: (subject: string, schema: string | undefined, more = {}, query = '') =>
      send('POST', `/subjects/${encodeURIComponent(subject)}/versions${query}`, { schema, ...more }),
    lookUp: (subject: string, schema: string, more = {}, query = '') =>
      send('POST', `/subjects/${subject}${query}`, { schema, ...more }),
    [Symbol.asyncDispose]: () => web[Symbol.asyncDispose](),
  };
}
