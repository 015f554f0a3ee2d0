import type { FastifyInstance, FastifyRequest } from 'fastify';
import { HttpError } from '../../base/index.ts';

interface Schema {
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: unknown;
  readonly items?: Schema;
}

const DRY_RUN = /^dry[-_]?run$/i;

/**
 * Refuses the parameters and body fields that a route does not declare, before its handler runs: a request must not be
 * carried out without an option that its sender relies on.
 */
export function refuseUnknownOptions(app: FastifyInstance): void {
  app.addHook('preValidation', async (request) => {
    if (request.is404) return;
    if (request.routeOptions.config.ignoresUnknown === true) return refuseDryRun(request);
    checkQuery(request);
    checkBody(request);
  });
}

function checkQuery({ query, routeOptions: { schema, config } }: FastifyRequest): void {
  const described = Object.keys((schema?.querystring as Schema | undefined)?.properties ?? {});
  const unknown = Object.keys(query as object).find(
    (name) => !described.includes(name) && config.parameters?.includes(name) !== true,
  );
  if (unknown === undefined) return;
  const advice = config.parameters === undefined ? `: ${choices('this route', described)}` : '';
  throw new HttpError(400, `the parameter [${unknown}] is not supported${advice}`);
}

function checkBody({ body, headers, routeOptions: { schema, config } }: FastifyRequest): void {
  if (config.checksBody === true) return;
  const hasContent = headers['transfer-encoding'] !== undefined || Number(headers['content-length'] ?? 0) > 0;
  // Fastify does not read the body of a GET.
  const isUnread = hasContent && (typeof body !== 'object' || Array.isArray(body));
  if (schema?.body === undefined && isUnread) throw new HttpError(400, 'this route takes no body');
  checkFields(body, (schema?.body as Schema | undefined) ?? { properties: {} }, '');
}

function checkFields(value: unknown, { properties, additionalProperties, items }: Schema, path: string): void {
  if (typeof value !== 'object' || value === null) return;
  if (Array.isArray(value)) {
    if (items !== undefined) for (const [index, item] of value.entries()) checkFields(item, items, `${path}${index}.`);
    return;
  }
  if (properties === undefined) return;
  for (const [name, field] of Object.entries(value)) {
    if (Object.hasOwn(properties, name)) checkFields(field, properties[name]!, `${path}${name}.`);
    else if (!additionalProperties) {
      const advice = choices(path === '' ? 'the body' : path.slice(0, -1), Object.keys(properties));
      throw new HttpError(400, `the field [${path}${name}] is not supported: ${advice}`);
    }
  }
}

/** No client of an imitated product sends this option, and whoever does expects that nothing changes. */
function refuseDryRun({ method, query, body }: FastifyRequest): void {
  const fields = typeof body === 'object' && !Array.isArray(body) ? body : undefined;
  const name = Object.keys({ ...(query as object), ...fields }).find((each) => DRY_RUN.test(each));
  if (name !== undefined && method !== 'GET') throw new HttpError(400, `[${name}] is not supported by this route`);
}

function choices(owner: string, names: readonly string[]): string {
  return `${owner} has ${names.length === 0 ? 'none' : names.join(', ')}`;
}
