import type { AlterLinkRequest, AlterLinkResponseInput } from '../../protocol/generated/alter-link.ts';
import type { CreateLinkRequest, CreateLinkResponseInput } from '../../protocol/generated/create-link.ts';
import type { DeleteLinkRequest, DeleteLinkResponseInput } from '../../protocol/generated/delete-link.ts';
import type { DescribeLinksRequest, DescribeLinksResponseInput } from '../../protocol/generated/describe-links.ts';

type Result<Response> = Promise<Omit<Response, 'errorCode'>>;

/** Each method rejects with ApiError. */
export interface LinkRequests {
  create(request: CreateLinkRequest): Result<CreateLinkResponseInput>;
  describe(request: DescribeLinksRequest): Result<DescribeLinksResponseInput>;
  alter(request: AlterLinkRequest): Result<AlterLinkResponseInput>;
  delete(request: DeleteLinkRequest): Result<DeleteLinkResponseInput>;
  /** Whether a link would copy a topic of this name. Does not throw. */
  mayCopy(topic: string): boolean;
}
