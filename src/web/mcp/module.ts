import { configureRoutes, type MakeWebModule } from '../api/index.ts';
import type { McpEndpoint } from './endpoint.ts';

const schema = {
  tags: ['MCP'],
  summary: 'Read-only tools for AI assistants',
  description: 'The Model Context Protocol over Streamable HTTP, without sessions. docs/mcp.md lists the tools.',
};

/** The Model Context Protocol. The SDK is loaded for the first request. */
export const mcpModule: MakeWebModule = ({ logger }) => ({
  routes(app) {
    let endpoint: Promise<McpEndpoint> | undefined;
    // The SDK checks the messages, and the tools refuse unknown arguments.
    configureRoutes(app, { ignoresUnknown: true });
    app.post('/mcp', { schema, config: { access: 'read' } }, async (request, reply) => {
      endpoint ??= import('./endpoint.ts').then(({ McpEndpoint }) => new McpEndpoint(app, logger));
      return reply.send(await (await endpoint).answer(request, reply));
    });
    // The status tells clients that there is no stream of notifications. HEAD /mcp asks for the topic of that name.
    app.get('/mcp', { schema: { hide: true }, exposeHeadRoute: false }, (_, reply) =>
      reply
        .code(405)
        .header('allow', 'POST')
        .send({ error: 'this address is for MCP clients, which use POST', status: 405 }),
    );
  },
});
