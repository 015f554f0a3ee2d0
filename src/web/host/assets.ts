import { readdir, readFile } from 'node:fs/promises';
import { extname } from 'node:path';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { packageFolder } from '../../base/index.ts';
import { isEntered } from './access.ts';

const TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml',
};

/** Content of topics is never more than text in a page: nothing but the console's own files can run or be loaded. */
const CONTENT_POLICY =
  "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

/** Shown where the console was not built: an installation without devDependencies from its sources. */
const NOT_BUILT =
  'The console is not built. Run `node tools/bundle-ui.mjs` in the folder of Chronik, then load this page again.\n';

interface Asset {
  readonly type: string;
  readonly plain: Buffer;
  readonly encoded: Readonly<Record<string, Buffer | undefined>>;
}

/**
 * The files of the console, made by tools/bundle-ui.mjs. Everything is at the root, with relative addresses, so that a
 * reverse proxy can serve it below any path.
 */
export class Assets {
  #files: Promise<ReadonlyMap<string, Asset>> | undefined;

  routes(app: FastifyInstance): void {
    app.get('/assets/:file', { schema: { hide: true } }, async (request, reply) => {
      const { file } = request.params as { readonly file: string };
      const asset = (await this.#all()).get(file);
      if (asset === undefined) return reply.callNotFound();
      // The name of a file contains a hash of its content.
      return send(request, reply.header('cache-control', 'public, max-age=31536000, immutable'), asset);
    });
  }

  /** Sends the page that starts the console. */
  async sendPage(request: FastifyRequest, reply: FastifyReply): Promise<FastifyReply> {
    const page = (await this.#all()).get('index.html');
    if (page === undefined) return reply.code(503).type('text/plain; charset=utf-8').send(NOT_BUILT);
    const headers = {
      'cache-control': 'no-cache',
      'content-security-policy': CONTENT_POLICY,
      // A site that has opened the page can neither watch it nor send it to other views.
      'cross-origin-opener-policy': 'same-origin',
      // Over plain HTTP, only Referer shows that a download was started by this page.
      'referrer-policy': 'same-origin',
      // The page can read this header. Without it, a query in the address waits for the user.
      ...(isEntered(request.headers) && { 'server-timing': 'entered' }),
      'x-content-type-options': 'nosniff',
    };
    return send(request, reply.headers(headers), page);
  }

  #all(): Promise<ReadonlyMap<string, Asset>> {
    this.#files ??= readAll(new URL('bundle/ui/', packageFolder));
    return this.#files;
  }
}

async function readAll(folder: URL): Promise<ReadonlyMap<string, Asset>> {
  const names = await readdir(folder).catch((): string[] => []);
  const assets = names
    .filter((name) => TYPES[extname(name)] !== undefined)
    .map(async (name): Promise<[string, Asset]> => {
      const encoded = (suffix: string): Promise<Buffer | undefined> =>
        names.includes(name + suffix) ? readFile(new URL(name + suffix, folder)) : Promise.resolve(undefined);
      const [plain, br, gzip] = await Promise.all([readFile(new URL(name, folder)), encoded('.br'), encoded('.gz')]);
      return [name, { type: TYPES[extname(name)]!, plain, encoded: { br, gzip } }];
    });
  return new Map(await Promise.all(assets));
}

function send(request: FastifyRequest, reply: FastifyReply, { type, plain, encoded }: Asset): FastifyReply {
  const accepted = String(request.headers['accept-encoding'] ?? '').split(/[,;\s]+/);
  reply.type(type).header('vary', 'accept-encoding');
  for (const encoding of ['br', 'gzip']) {
    const body = encoded[encoding];
    if (body !== undefined && accepted.includes(encoding)) return reply.header('content-encoding', encoding).send(body);
  }
  return reply.send(plain);
}
