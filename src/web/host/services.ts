import type { Logger } from '../../base/index.ts';
import { KafkaClient } from '../../client/index.ts';
import { ServerConfig } from '../../config/index.ts';
import type { LocalNode, WebServices } from '../api/index.ts';
import { SchemaRegistry } from '../registry/index.ts';

/** What the parts of the web process share. */
export function createServices(node: LocalNode, logger: Logger): WebServices {
  const { kafka: address, settings } = node.facts;
  const kafka = new KafkaClient([address], 'chronik-console');
  const config = new ServerConfig(new Map(settings));
  const schemas = new SchemaRegistry(kafka, config);
  return { node, kafka, schemas, config, logger };
}
