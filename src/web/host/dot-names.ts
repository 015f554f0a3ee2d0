import type { FastifyInstance } from 'fastify';

/**
 * Browsers take `.` and `..` in a path for folders, also when they are encoded. So the console's routes read `~..` as the
 * name `..`, and `~~..` as `~..`.
 */
export function readDotNames(app: FastifyInstance): void {
  app.addHook('onRequest', async ({ params, url }) => {
    if (!url.startsWith('/_api/')) return;
    const names = (params ?? {}) as Record<string, string>;
    for (const [key, name] of Object.entries(names)) if (/^~+\.\.?$/.test(name)) names[key] = name.slice(1);
  });
}
