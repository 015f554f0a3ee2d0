import { invalidTopicName } from '../../metadata/index.ts';
import { ApiKey, ErrorCode } from '../../protocol/index.ts';
import type { Fields } from '../../seed/index.ts';
import { ERROR_APIS } from './injected-error.ts';
import { invalidRoute, REGISTRY_API } from './registry-faults.ts';
import { GROUP_APIS, PARTITION_APIS, TOPIC_APIS } from './request-subjects.ts';
import type { FaultRule } from './types.ts';

const REGISTRY_FIELDS = ['route', 'subject', 'status'];
const KAFKA_FIELDS = ['topic', 'partition', 'group', 'clientId', 'node', 'error'];
export const RULE_FIELDS = [
  ...['action', 'api', 'topic', 'partition', 'group', 'clientId', 'node'],
  ...REGISTRY_FIELDS,
  ...['error', 'ms', 'after', 'times', 'skip'],
];

const ACTIONS = ['error', 'delay', 'disconnect', 'throttle', 'lose-response'] as const;
/** The actions to which a field applies. */
const ACTIONS_OF_FIELD = { error: ['error'], status: ['error'], ms: ['delay', 'throttle'], after: ['error', 'delay'] };
const APIS_OF_FIELD = { topic: TOPIC_APIS, partition: PARTITION_APIS, group: GROUP_APIS };

/** Refuses a rule that could never fire, or has a field without effect. Throws InputError. */
export function readRule(fields: Fields, nodeIds: readonly number[]): FaultRule {
  const action = fields.choice('action', ACTIONS) ?? fields.missing('action');
  const api = fields.choice('api', [...Object.keys(ApiKey), REGISTRY_API] as NonNullable<FaultRule['api']>[]);
  const isRegistry = api === REGISTRY_API;
  const foreign = (isRegistry ? KAFKA_FIELDS : REGISTRY_FIELDS).find((name) => fields.any(name) !== undefined);
  if (foreign !== undefined)
    throw fields.mistake(
      isRegistry
        ? `a rule for ${REGISTRY_API} has no ${foreign}; it has ${REGISTRY_FIELDS.join(', ')}`
        : `${foreign} applies only to the api ${REGISTRY_API}`,
    );
  if (isRegistry && action === 'throttle')
    throw fields.mistake(`the schema registry has no throttle time; use the action error with the status 429`);
  const route = fields.text('route');
  const routeMistake = route === undefined ? undefined : invalidRoute(route);
  if (routeMistake !== undefined) throw fields.mistake(routeMistake);
  const errors = Object.keys(ErrorCode).filter((name) => name !== 'NONE') as NonNullable<FaultRule['error']>[];
  for (const [name, actions] of Object.entries(ACTIONS_OF_FIELD))
    if (!actions.includes(action) && fields.any(name) !== undefined)
      throw fields.mistake(`${name} applies only to the action ${actions.join(' or ')}`);
  for (const [name, apis] of Object.entries(APIS_OF_FIELD))
    if (api !== undefined && !apis.includes(api) && fields.any(name) !== undefined)
      throw fields.mistake(`a rule for ${api} cannot match a ${name}; this works for ${apis.join(', ')}`);
  if (action === 'error' && !isRegistry && !ERROR_APIS.includes(api ?? ''))
    throw fields.mistake(`the action error needs one of these as api: ${ERROR_APIS.join(', ')}, ${REGISTRY_API}`);
  const topic = fields.text('topic');
  if (topic !== undefined && invalidTopicName(topic) !== undefined)
    throw fields.mistake(`no topic can be named "${topic}"; name one topic, or leave the field out to match all`);
  const rule = {
    action,
    api,
    topic,
    partition: fields.integer('partition'),
    group: fields.text('group'),
    clientId: fields.text('clientId'),
    node: fields.integer('node', nodeIds[0], nodeIds.at(-1)),
    route,
    subject: fields.text('subject'),
    status:
      action === 'error' && isRegistry ? (fields.integer('status', 400, 599) ?? fields.missing('status')) : undefined,
    error: action === 'error' && !isRegistry ? (fields.choice('error', errors) ?? fields.missing('error')) : undefined,
    ms: ACTIONS_OF_FIELD.ms.includes(action) ? (fields.integer('ms', 1) ?? fields.missing('ms')) : undefined,
    after: fields.flag('after') || undefined,
    times: fields.integer('times', 1),
    skip: fields.integer('skip'),
  };
  return Object.fromEntries(Object.entries(rule).filter(([, value]) => value !== undefined)) as unknown as FaultRule;
}
