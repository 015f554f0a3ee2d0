export { AuditLog, offlineAuditEvent } from './audit-log.ts';
export { auditCommands, type CommandAudit } from './commands.ts';
export { auditedController } from './controller.ts';
export { auditedHandlers } from './handlers.ts';
export { auditMembers } from './members.ts';
export { auditBalancerMove } from './moves.ts';
