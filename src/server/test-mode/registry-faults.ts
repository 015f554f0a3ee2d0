import type { IncomingMessage, ServerResponse } from 'node:http';
import { unescape as unescapePart } from 'node:querystring';
import type { FaultRule } from './types.ts';

export const REGISTRY_API = 'SchemaRegistry';

const ROOTS = ['subjects', 'schemas', 'compatibility', 'config', 'mode', 'contexts', 'v1'];
const ROUTE = /^(?:(GET|POST|PUT|DELETE) )?(\/\S*)$/;
const MESSAGE = 'This error was injected by a fault rule of the test.';

export interface RegistryRequest {
  readonly method: string;
  /** Of the path, decoded, and without a leading `contexts/NAME`. */
  readonly segments: readonly string[];
  readonly subject: string | undefined;
}

/** Undefined if the request is not for the schema registry. */
export function registryRequest({ method = '', url = '' }: IncomingMessage): RegistryRequest | undefined {
  const [path, query] = url.split('?', 2);
  const all = segmentsOf(path!);
  const segments = all[0] === 'contexts' && all.length > 2 ? all.slice(2) : all;
  const [root = '', second, third] = segments;
  if (!ROOTS.includes(root)) return undefined;
  const named = root === 'compatibility' ? third : ['subjects', 'config', 'mode'].includes(root) ? second : undefined;
  return { method, segments, subject: named ?? new URLSearchParams(query).get('subject') ?? undefined };
}

/** Says what is wrong with the `route` of a rule, if anything. */
export function invalidRoute(route: string): string | undefined {
  const path = ROUTE.exec(route)?.[2];
  if (path !== undefined && !path.includes('?') && ROOTS.includes(segmentsOf(path)[0] ?? '')) return undefined;
  return `the route must be like "POST /subjects/*/versions" or "/schemas", and begin with /${ROOTS.join(', /')}`;
}

export function matchesRegistry({ api, route, subject }: FaultRule, request: RegistryRequest): boolean {
  if (api !== REGISTRY_API || (subject !== undefined && subject !== request.subject)) return false;
  const [, method = request.method, path = ''] = ROUTE.exec(route ?? '') ?? [];
  const fits = (part: string, index: number): boolean =>
    index < request.segments.length && (part === '*' || part === request.segments[index]);
  return method === request.method && segmentsOf(path).every(fits);
}

/** In the form of the registry's own errors, which clients parse. */
export function respondWithStatus(response: ServerResponse, status: number): void {
  const body = JSON.stringify({ error_code: status === 500 ? 50_001 : status, message: MESSAGE });
  response.writeHead(status, { 'content-type': 'application/vnd.schemaregistry.v1+json' }).end(body);
}

function segmentsOf(path: string): string[] {
  return path.split('/').flatMap((part) => (part === '' ? [] : unescapePart(part)));
}
