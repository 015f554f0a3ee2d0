import { AclOperation, type AnyApiHandler, type ApiHandler } from '../../api/index.ts';
import { PrivateResource } from '../../metadata/index.ts';
import { type AlterLinkRequest, alterLinkApi } from '../../protocol/generated/alter-link.ts';
import { type CreateLinkRequest, createLinkApi } from '../../protocol/generated/create-link.ts';
import { type DeleteLinkRequest, deleteLinkApi } from '../../protocol/generated/delete-link.ts';
import { type DescribeLinksRequest, describeLinksApi } from '../../protocol/generated/describe-links.ts';
import { type Api, ErrorCode } from '../../protocol/index.ts';
import { onCluster } from '../cluster/cluster-access.ts';
import { asRefusal } from '../requests/api-errors.ts';
import type { BrokerServices } from '../types.ts';

/**
 * CreateLink, DescribeLinks, AlterLink and DeleteLink, version 0, which only Chronik has. A link reads with the
 * credentials of the nodes and creates topics and ACLs, so changes need the permission to alter the cluster.
 */
export function linkHandlers({ links, metadata }: BrokerServices): AnyApiHandler[] {
  if (links === undefined) return [];
  const { Alter, Describe } = AclOperation;
  return [
    handler(createLinkApi as Api, Alter, {}, async (request: CreateLinkRequest) => (await links()).create(request)),
    handler(describeLinksApi as Api, Describe, { links: [] }, async (request: DescribeLinksRequest) => {
      // The console asks regularly, which must not load the code of links.
      if (request.names === null && metadata.configuredResources(PrivateResource.Link).length === 0) return {};
      return (await links()).describe(request);
    }),
    handler(alterLinkApi as Api, Alter, { topics: [] }, async (request: AlterLinkRequest) =>
      (await links()).alter(request),
    ),
    handler(deleteLinkApi as Api, Alter, { deletedTopics: [] }, async (request: DeleteLinkRequest) =>
      (await links()).delete(request),
    ),
  ];
}

/** `empty`: the fields of a response that has an error. */
function handler<Request>(
  api: Api,
  operation: AclOperation,
  empty: object,
  work: (request: Request) => Promise<object>,
): ApiHandler<Request, object> {
  const errorMessage =
    operation === AclOperation.Alter
      ? 'Your login lacks Alter on the cluster, which changing links needs.'
      : 'Your login lacks Describe on the cluster, which reading links needs; changing them needs Alter.';
  return {
    api,
    minVersion: 0,
    maxVersion: 0,
    access: onCluster(operation, (errorCode) => ({
      ...empty,
      errorCode,
      errorMessage: errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED ? errorMessage : null,
    })),
    handle: (_, request) =>
      work(request).then(
        (result) => ({ ...empty, ...result, errorCode: ErrorCode.NONE }),
        (error: unknown) => ({ ...empty, ...asRefusal(error) }),
      ),
  };
}
