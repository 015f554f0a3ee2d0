import type { AnyApiHandler, ApiHandler, SupportedApi } from '../../api/index.ts';
import { apiVersionsApi } from '../../protocol/generated/api-versions.ts';
import { ApiKey, type ApiVersionsRequest, type ApiVersionsResponseInput, ErrorCode } from '../../protocol/index.ts';
import type { Features } from '../cluster/features.ts';
import type { BrokerServices } from '../types.ts';

const FIRST_VERSION_WITH_SOFTWARE = 3;
const SOFTWARE_PATTERN = /^[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?$/;
const NO_NODE = -1;

/**
 * ApiVersions, versions 0 to 5: the APIs and features of this broker, whose other handlers are `others`. Unknown
 * versions are handled before that, in the layout of version 0 (KIP-511).
 */
export function apiVersionsHandler(
  services: Pick<BrokerServices, 'nodeId' | 'metadata'>,
  features: Features,
  others: readonly AnyApiHandler[],
): ApiHandler<ApiVersionsRequest, ApiVersionsResponseInput> {
  const { nodeId, metadata } = services;
  const versions = { minVersion: 0, maxVersion: 5 };
  const apis: readonly SupportedApi[] = [{ api: apiVersionsApi, ...versions }, ...others]
    .map(({ api, minVersion, maxVersion }) => advertised({ apiKey: api.apiKey, minVersion, maxVersion }))
    .sort((a, b) => a.apiKey - b.apiKey);
  return {
    api: apiVersionsApi,
    ...versions,
    access: 'open',
    handle(context, request) {
      const errorCode = refusalOf(context.apiVersion, request, metadata.clusterId, nodeId);
      if (errorCode !== ErrorCode.NONE) return { errorCode, apiKeys: [] };
      const known = features.all();
      return {
        errorCode,
        apiKeys: apis,
        supportedFeatures: known.map(({ name, min, max }) => ({ name, minVersion: min, maxVersion: max })),
        finalizedFeatures: known.map(({ name, level }) => ({ name, minVersionLevel: level, maxVersionLevel: level })),
        finalizedFeaturesEpoch: features.epoch,
      };
    },
  };
}

/**
 * A client that expects another node or cluster has to look for its brokers again (KIP-1242): the address belongs to a
 * different broker now.
 */
function refusalOf(version: number, request: ApiVersionsRequest, clusterId: string, nodeId: number): number {
  const hasSoftware = isSoftware(request.clientSoftwareName) && isSoftware(request.clientSoftwareVersion);
  if (version >= FIRST_VERSION_WITH_SOFTWARE && !hasSoftware) return ErrorCode.INVALID_REQUEST;
  if (request.clusterId === null && request.nodeId === NO_NODE) return ErrorCode.NONE;
  if (request.clusterId === null || request.nodeId === NO_NODE) return ErrorCode.INVALID_REQUEST;
  const isExpected = request.clusterId === clusterId && request.nodeId === nodeId;
  return isExpected ? ErrorCode.NONE : ErrorCode.REBOOTSTRAP_REQUIRED;
}

/** Whether a name or version of client software has the form that KIP-511 requires. */
function isSoftware(text: string): boolean {
  return SOFTWARE_PATTERN.test(text);
}

/**
 * Advertises Produce from version 0, although 3 is the oldest supported one: librdkafka derives support for compression
 * from that (KAFKA-18659).
 */
function advertised(api: SupportedApi): SupportedApi {
  return api.apiKey === ApiKey.Produce ? { ...api, minVersion: 0 } : api;
}
