import type { FastifyRequest } from 'fastify';
import type { AuditActor } from '../../api/index.ts';

/** The user and address of a request, for the audit. */
export function actorOf({ services, registryUser, socket }: FastifyRequest): Pick<AuditActor, 'principal' | 'host'> {
  return {
    principal: `User:${services.user?.name ?? registryUser ?? 'ANONYMOUS'}`,
    host: socket.remoteAddress?.replace(/^::ffff:/, '') ?? 'unknown',
  };
}
