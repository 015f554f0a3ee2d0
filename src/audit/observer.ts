import type { AuditActor, AuditChange, NodeRequests, RequestContext } from '../api/index.ts';
import type { Clock } from '../base/index.ts';
import type { LiveConfig } from '../config/index.ts';
import type { MetadataView } from '../metadata/index.ts';
import type { PartitionDirectory } from '../replication/index.ts';
import { principalName } from '../security/index.ts';
import type { AuditLog } from './audit-log.ts';

export interface ObserverServices {
  readonly audit: AuditLog;
  readonly nodeId: number;
  readonly config: LiveConfig;
  readonly metadata: MetadataView;
  readonly partitions: PartitionDirectory;
  readonly requests: NodeRequests;
  readonly clock: Clock;
}

/** Describes what a request has changed, given its response. */
export type Describe<Response> = (response: Response) => readonly AuditChange[];

/**
 * Runs before the handler of an API whose changes do not pass the audited controller, and notes the old values.
 * Returns undefined for a request that is not recorded.
 */
export type Observer<Request, Response> = (
  request: Request,
  context: RequestContext,
) => Promise<Describe<Response>> | undefined;

/** By API key. */
export type Observers = readonly (readonly [number, Observer<never, never>])[];

export function actorOf({ principal, clientHost, clientId, forwardedFor }: RequestContext): AuditActor {
  return {
    principal: principalName(principal),
    host: clientHost,
    via: 'kafka',
    clientId,
    forwardedFor: forwardedFor ?? null,
  };
}
