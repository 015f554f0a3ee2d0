import type { BrokerServices } from '../types.ts';

/**
 * The controller to name to clients. Every node forwards changes of the metadata, so while there is no controller, or
 * clients cannot reach it, this node names itself: as in Kafka, any broker will do.
 */
export function reachableController({ metadata, nodeId }: BrokerServices): number {
  return metadata.brokers.has(metadata.controllerId) ? metadata.controllerId : nodeId;
}
