import type { AnyApiHandler } from '../api/index.ts';
import { ApiKey } from '../protocol/index.ts';
import type { AuditLog } from './audit-log.ts';
import { linkObservers } from './links.ts';
import { actorOf, type Observer, type ObserverServices } from './observer.ts';
import { offsetObservers } from './offsets.ts';
import { schemaWriteObservers } from './schema-writes.ts';

/** The APIs that change the metadata through the audited controller. Metadata creates topics on first use. */
const CHANGING: ReadonlySet<number> = new Set([
  ApiKey.Metadata,
  ApiKey.CreateTopics,
  ApiKey.DeleteTopics,
  ApiKey.CreatePartitions,
  ApiKey.AlterConfigs,
  ApiKey.IncrementalAlterConfigs,
  ApiKey.CreateAcls,
  ApiKey.DeleteAcls,
  ApiKey.AlterUserScramCredentials,
  ApiKey.AlterClientQuotas,
  ApiKey.CreateDelegationToken,
  ApiKey.RenewDelegationToken,
  ApiKey.ExpireDelegationToken,
  ApiKey.AlterPartitionReassignments,
  ApiKey.ElectLeaders,
  ApiKey.UpdateFeatures,
]);

/** Wraps the handlers that change something, so that the audit knows the client. All others stay as they are. */
export function auditedHandlers(
  handlers: readonly AnyApiHandler[],
  services: ObserverServices,
): readonly AnyApiHandler[] {
  const { audit } = services;
  const observers = new Map([
    ...offsetObservers(services),
    ...linkObservers(services),
    ...schemaWriteObservers(services),
  ]);
  return handlers.map((handler): AnyApiHandler => {
    const observer = observers.get(handler.api.apiKey);
    if (observer !== undefined) return observed(handler, observer, audit);
    if (!CHANGING.has(handler.api.apiKey)) return handler;
    return {
      ...handler,
      handle: (context, request) => audit.actAs(actorOf(context), () => handler.handle(context, request)),
    };
  });
}

function observed(handler: AnyApiHandler, observer: Observer<never, never>, audit: AuditLog): AnyApiHandler {
  return {
    ...handler,
    handle: (context, request) =>
      observer(request, context)?.then(async (describe) => {
        const response = await handler.handle(context, request);
        const changes = describe(response as never);
        for (const change of changes) audit.record(change, actorOf(context));
        if (changes.length > 0) await audit.stored();
        return response;
      }) ?? handler.handle(context, request),
  };
}
