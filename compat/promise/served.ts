import { schemaLines } from './json-schema.ts';
import { metricsUrl } from './nodes.ts';
import type { Json, Session } from './session.ts';

/** The lines of the interface that a running node describes: its routes, and its tools for MCP. */
export async function* servedInterface(session: Session): AsyncIterable<string> {
  const document = await session.http('/openapi.json');
  for (const [path, methods] of Object.entries<Json>(document.paths)) {
    for (const [method, { parameters = [], requestBody, responses }] of Object.entries<Json>(methods)) {
      const route = `route ${method.toUpperCase()} ${path}`;
      yield route;
      for (const { name, schema } of parameters) yield* schemaLines(`${route} parameter ${name}`, schema, document);
      const successes = Object.entries<Json>(responses).filter(([status]) => status.startsWith('2'));
      for (const [name, message] of [['body', requestBody], ...successes.map(([, each]) => ['answer', each])])
        for (const { schema } of Object.values<Json>(message?.content ?? {}))
          yield* schemaLines(`${route} ${name}`, schema, document);
    }
  }
  const { result } = await session.http('/mcp', [], { jsonrpc: '2.0', id: 1, method: 'tools/list' });
  for (const { name, inputSchema } of result.tools) yield* schemaLines(`mcp ${name}`, inputSchema, inputSchema);
}

/** Adds the metrics that have samples to `sampled`. Some have them only on a leader, or after a rare event. */
export async function* metricLabels(node: number, sampled: Set<string>): AsyncIterable<string> {
  const metrics = await (await fetch(`${metricsUrl(node)}/metrics`)).text();
  for (const [name] of metrics.matchAll(/^chronik_\w+/gm)) sampled.add(name);
  for (const [, name, labels] of metrics.matchAll(/^(chronik_\w+)\{(.*)\} /gm))
    for (const [, label] of labels!.matchAll(/(\w+)="/g)) {
      // Whether a further event loop has samples of other metrics depends on what it leads.
      if (label !== 'loop' || name!.startsWith('chronik_process_')) yield `metric ${name} label ${label}`;
    }
}
