import { addressKey } from '../ip-network.ts';

/** The subject of a quota, with Kafka's entity types. A null name is the default for all without their own quota. */
export type QuotaEntity = Readonly<Partial<Record<'user' | 'client-id' | 'ip', string | null>>>;

export const QuotaKey = {
  Produced: 'producer_byte_rate',
  Consumed: 'consumer_byte_rate',
  RequestTime: 'request_percentage',
  Mutations: 'controller_mutation_rate',
  Connections: 'connection_creation_rate',
} as const;
export type QuotaKey = (typeof QuotaKey)[keyof typeof QuotaKey];

const TYPES = ['user', 'client-id', 'ip'] as const;
const CLIENT_KEYS: readonly string[] = [QuotaKey.Produced, QuotaKey.Consumed, QuotaKey.RequestTime, QuotaKey.Mutations];
const IP_KEYS: readonly string[] = [QuotaKey.Connections];
/** Quotas that must be integers (bytes or connections); the others may be fractional. */
const WHOLE: readonly string[] = [QuotaKey.Produced, QuotaKey.Consumed, QuotaKey.Connections];

/** Canonical name of an entity, independent of the order of its parts. */
export function entityName(entity: QuotaEntity): string {
  return JSON.stringify(TYPES.flatMap((type) => (entity[type] === undefined ? [] : [[type, entity[type]]])));
}

export function readEntity(name: string): QuotaEntity {
  return Object.fromEntries(JSON.parse(name) as [string, string | null][]);
}

/** Returns the entity that a client names by its parts, or what is wrong with it. */
export function entityOf(
  parts: readonly { readonly entityType: string; readonly entityName: string | null }[],
): QuotaEntity | string {
  if (parts.length === 0) return 'Invalid empty client quota entity';
  const entity: Record<string, string | null> = {};
  for (const { entityType, entityName: name } of parts) {
    if (!(TYPES as readonly string[]).includes(entityType)) return `Unhandled client quota entity type: ${entityType}`;
    if (entityType in entity) return `Invalid client quota entity, duplicate entity entry ${entityType}`;
    if (name === '') return `Empty ${entityType} not supported`;
    entity[entityType] = name;
  }
  if ('ip' in entity && parts.length > 1)
    return 'Invalid quota entity combination, IP entity should not be combined with User or ClientId';
  return entity;
}

/** Returns what is wrong with a quota, in a sentence; undefined if nothing is. */
export function quotaProblem(entity: QuotaEntity, key: string, value: number): string | undefined {
  if (!(entity.ip === undefined ? CLIENT_KEYS : IP_KEYS).includes(key)) return `Invalid configuration key ${key}`;
  if (typeof entity.ip === 'string' && addressKey(entity.ip) === undefined)
    return `${entity.ip} is not a valid IP address`;
  if (!(value > 0)) return `Quota ${key} must be greater than 0`;
  if (WHOLE.includes(key) && !Number.isInteger(value)) return `${key} cannot be a fractional value.`;
  if (WHOLE.includes(key) && value > 2 ** 63) return `${key} is too large for a 64-bit integer.`;
  return undefined;
}

/**
 * The entities whose quotas can apply to a client, in order of precedence (KIP-13, KIP-55), each with the name of the
 * counter that its clients share: a quota for a user is for all of the user's clients together.
 */
export function entitiesOf(
  user: string,
  clientId: string,
): readonly { readonly entity: QuotaEntity; readonly counter: string }[] {
  const [both, mine, client] = [`${user}\0${clientId}`, `u\0${user}`, `c\0${clientId}`];
  return [
    { entity: { user, 'client-id': clientId }, counter: both },
    { entity: { user, 'client-id': null }, counter: both },
    { entity: { user }, counter: mine },
    { entity: { user: null, 'client-id': clientId }, counter: both },
    { entity: { user: null, 'client-id': null }, counter: both },
    { entity: { user: null }, counter: mine },
    { entity: { 'client-id': clientId }, counter: client },
    { entity: { 'client-id': null }, counter: client },
  ];
}
