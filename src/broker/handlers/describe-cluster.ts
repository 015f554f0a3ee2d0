import { type ApiHandler, OPERATIONS_NOT_ASKED } from '../../api/index.ts';
import { type BrokerImage, brokersFor } from '../../metadata/index.ts';
import { describeClusterApi } from '../../protocol/generated/describe-cluster.ts';
import { type DescribeClusterRequest, type DescribeClusterResponseInput, ErrorCode } from '../../protocol/index.ts';
import { clusterOperations } from '../cluster/cluster-access.ts';
import { reachableController } from '../cluster/reachable-controller.ts';
import type { BrokerServices } from '../types.ts';

const Endpoint = { brokers: 1, controllers: 2 } as const;

/**
 * DescribeCluster, versions 0 to 2: the brokers and the controller (KIP-700, KIP-919), on request also fenced brokers
 * (KIP-1073).
 */
export function describeClusterHandler(
  services: BrokerServices,
): ApiHandler<DescribeClusterRequest, DescribeClusterResponseInput> {
  return {
    api: describeClusterApi,
    minVersion: 0,
    maxVersion: 2,
    access: 'open',
    handle(context, request) {
      const { metadata } = services;
      const { endpointType, includeFencedBrokers } = request;
      if (endpointType !== Endpoint.brokers) {
        const known = endpointType === Endpoint.controllers;
        return {
          errorCode: known ? ErrorCode.MISMATCHED_ENDPOINT_TYPE : ErrorCode.UNSUPPORTED_ENDPOINT_TYPE,
          errorMessage: known
            ? 'This is the endpoint of a broker. Every node is a broker: use endpoint type 1.'
            : `Unsupported endpoint type ${endpointType}: use 1 (brokers).`,
          clusterId: '',
          brokers: [],
        };
      }
      return {
        errorCode: ErrorCode.NONE,
        clusterId: metadata.clusterId,
        controllerId: reachableController(services),
        brokers: [
          ...rows(metadata.brokers, context.listener, false),
          ...(includeFencedBrokers ? rows(metadata.fencedBrokers, context.listener, true) : []),
        ].sort((a, b) => a.brokerId - b.brokerId),
        clusterAuthorizedOperations: request.includeClusterAuthorizedOperations
          ? clusterOperations(context)
          : OPERATIONS_NOT_ASKED,
      };
    },
  };
}

function rows(brokers: ReadonlyMap<number, BrokerImage>, listener: string, isFenced: boolean) {
  return brokersFor(brokers.values(), listener).map(({ nodeId, host, port, rack }) => ({
    brokerId: nodeId,
    host,
    port,
    rack,
    isFenced,
  }));
}
