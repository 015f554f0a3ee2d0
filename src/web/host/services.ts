import type { Logger } from '../../base/index.ts';
import { type ClusterAddress, KafkaClient } from '../../client/index.ts';
import { ServerConfig } from '../../config/index.ts';
import {
  Instances,
  type LocalNode,
  nodeNetwork,
  type RemoteUser,
  type WebHost,
  type WebServices,
} from '../api/index.ts';
import { SchemaStore } from '../registry/index.ts';

const CLIENT_ID = 'chronik-console';

/**
 * Creates the services that the process owns. Returns those for unauthenticated requests, which are unused if
 * authentication is enabled.
 */
export function createServices(node: LocalNode, logger: Logger): WebServices {
  const { facts } = node;
  const kafka = new KafkaClient([facts.kafka], CLIENT_ID);
  const config = new ServerConfig(new Map(facts.settings));
  const network =
    facts.login === undefined ? kafka : nodeNetwork(facts.nodeId, (request) => node.ask('relay', request));
  const schemas = new SchemaStore(network, config);
  const host: WebHost = { facts, ownNode: node, schemas, config, logger, shared: new Instances(() => host) };
  return servicesOf(host, node, kafka);
}

/** `address` includes the user's credentials. */
export function userServices(host: WebHost, user: RemoteUser, address: ClusterAddress): WebServices {
  const node: LocalNode = {
    facts: { ...host.facts, kafka: address },
    ask: (name, parameter) => host.ownNode.ask(name, parameter, user),
  };
  return servicesOf(host, node, new KafkaClient([address], CLIENT_ID), user);
}

function servicesOf(host: WebHost, node: LocalNode, kafka: KafkaClient, user?: RemoteUser): WebServices {
  const { schemas, config, logger } = host;
  const services: WebServices = {
    host,
    user,
    node,
    kafka,
    schemas,
    config,
    logger,
    own: new Instances(() => services),
  };
  return services;
}
