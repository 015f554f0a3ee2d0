import { HttpError } from '../../../base/index.ts';
import { changeSettings, ResourceType } from '../../../client/index.ts';
import type { WebServices } from '../../api/index.ts';
import { joinMappings, type Mapping, type Setup, type Setups, sharedSetups, templatesOf } from '../../ingest/index.ts';
import { SearchError } from '../../search/index.ts';
import { isOfModule } from './pipelines.ts';

type Named = Pick<Setup, 'kind' | 'name'>;

/** Stores a template, a pipeline or a policy, and gives the topics that it concerns their retention. */
export async function install(services: WebServices, setup: Setup, mustBeNew: boolean): Promise<void> {
  const store = services.host.shared.get(sharedSetups);
  const [before, { owner }] = [await store.current(), setup];
  const old = before.find(setup.kind, setup.name, owner);
  // Shippers install the same at each connection.
  if (JSON.stringify(old?.content) === JSON.stringify(setup.content)) return;
  // Filebeat has hundreds of pipelines for each release, of which nothing is applied.
  if (old === undefined && 'steps' in setup.content && setup.content.steps.length === 0 && isOfModule(setup.name))
    return;
  if (old !== undefined && old.owner !== owner) throw notOwn(setup);
  if (old !== undefined && mustBeNew) throw refusal(`the ${setup.kind} [${setup.name}] already exists`);
  if ('steps' in setup.content && setup.content.steps.length > 0) await demandPipelinesOnAllNodes(services);
  const after = before.with(setup);
  const templates = after.templates.filter((template) => template === setup || uses(after, template, setup));
  for (const { content, owner: user } of templates) {
    const missing = content.components.find((name) => after.find('component_template', name, user) === undefined);
    if (missing !== undefined) throw refusal(`the component template [${missing}] does not exist`);
  }
  const patterns = templates.flatMap(({ content }) => content.patterns);
  const topics = await services.host.ownNode.ask('topicTimes', patterns);
  if (owner !== null) {
    await demand(services, ['Write', 'AlterConfigs'], patterns, topics);
    const deletes = templates.some((template) => (after.planOf([template]).retentionMs ?? -1) >= 0);
    if (deletes) await demand(services, ['Create', 'AlterConfigs'], patterns, []);
  }
  // A new policy that deletes nothing names no age, so an existing topic keeps the one that it was given.
  const stopsDeleting = (template: Setups['templates'][number]): boolean =>
    setup.kind === 'policy' && (before.planOf([template]).retentionMs ?? -1) >= 0;
  const own = await Promise.all(topics.map(({ topic }) => templatesOf(services.host, after, topic, 'settings')));
  const longer = topics.flatMap(({ topic, retentionMs: keptMs }, at) => {
    const deciding = own[at]!.findLast((each) => after.planOf([each]).retentionMs !== undefined);
    if (deciding === undefined || !templates.includes(deciding)) return [];
    const retentionMs = after.planOf([deciding]).retentionMs!;
    if (retentionMs === keptMs || (retentionMs < 0 && !stopsDeleting(deciding))) return [];
    if (retentionMs < 0 || (keptMs >= 0 && retentionMs > keptMs)) return [{ topic, retentionMs }];
    throw refusal(
      `the topic ${topic} keeps records longer than this ${setup.kind} would. To delete them, first run: chronik topic alter ${topic} --config retention.ms=${retentionMs}`,
    );
  });
  if (longer.length > 0)
    await demand(
      services,
      ['AlterConfigs'],
      longer.map(({ topic }) => topic),
      [],
    );
  for (const { topic, retentionMs } of longer) {
    const resource = { resourceType: ResourceType.Topic, resourceName: topic };
    await changeSettings(services.kafka, resource, [['retention.ms', String(retentionMs)]], []);
  }
  await store.put(setup);
}

/** Releases before 0.9 ignore pipelines, and would store the fields that one removes. */
async function demandPipelinesOnAllNodes({ host }: WebServices): Promise<void> {
  const { members } = await host.ownNode.ask('clusterStatus', null);
  const old = members.find(({ release }) => /^0\.[0-8]\./.test(release));
  if (old !== undefined)
    throw new HttpError(
      503,
      `node ${old.nodeId} runs release ${old.release}, which ignores pipelines: upgrade it first`,
    );
}

export async function uninstall(services: WebServices, { kind, name }: Named): Promise<void> {
  const store = services.host.shared.get(sharedSetups);
  const [setups, owner] = await Promise.all([store.current(), ownerOf(services)]);
  // An administrator also deletes those of other users.
  const found = setups.all.filter(
    (each) => each.kind === kind && each.name === name && (owner ?? each.owner) === each.owner,
  );
  if (found.length === 0)
    throw setups.find(kind, name, owner) === undefined ? notStored({ kind, name }) : notOwn({ kind, name });
  const user = setups.templates.find((template) => found.some((setup) => uses(setups, template, setup)));
  if (user !== undefined) throw refusal(`the ${kind} [${name}] is in use by the template [${user.name}]`);
  await store.delete(found);
}

/** Adds to the mapping of a topic. The caller checks the user's rights. */
export async function addMapping({ host, user }: WebServices, topicId: string, mapping: Mapping): Promise<void> {
  if (mapping.fields.length + mapping.rules.length === 0) return;
  const store = host.shared.get(sharedSetups);
  const setups = await store.current();
  const old = setups.find('mapping', topicId, null)?.content;
  const { fields, rules } = joinMappings([old ?? mapping, mapping]);
  const different = [...new Map(rules.map((rule) => [JSON.stringify(rule), rule])).values()];
  const content = { fields, rules: different };
  if (JSON.stringify(content) === JSON.stringify(old)) return;
  const existing = new Set((await host.ownNode.ask('topicTimes', ['*'])).map((topic) => topic.topicId));
  await store.delete(
    setups.all.filter(({ kind, name }) => kind === 'mapping' && name !== topicId && !existing.has(name)),
  );
  await store.put({ kind: 'mapping', name: topicId, owner: null, author: user, content });
}

function uses(setups: Setups, template: Setups['templates'][number], setup: Setup): boolean {
  const isIt = (name: string | undefined): boolean =>
    name !== undefined && setups.find(setup.kind, name, template.owner) === setup;
  if (setup.kind === 'component_template') return template.content.components.some(isIt);
  return setup.kind === 'policy' && isIt(setups.planOf([template]).policy);
}

/** Null for a user who may change the settings of the cluster. Throws for one who may change no topic. */
export async function ownerOf({ user, node }: WebServices): Promise<string | null> {
  if (user === undefined) return null;
  const { operations } = await node.ask('permissions', [
    ['Cluster', null],
    ['Topic', null],
  ]);
  if (operations[0]!.includes('AlterConfigs')) return null;
  if (operations[1]!.some((each) => each === 'Write' || each === 'AlterConfigs')) return user.name;
  throw forbidden('this needs Write on a topic');
}

/** Throws unless the user has one of the operations on each pattern, and on each topic, whose name may be secret. */
export async function demand(
  { node }: WebServices,
  sufficient: readonly string[],
  patterns: readonly string[],
  topics: readonly { readonly topic: string }[],
): Promise<void> {
  const names = [...patterns, ...topics.map(({ topic }) => topic)];
  const { operations } = await node.ask(
    'permissions',
    names.map((name) => ['Topic', name]),
  );
  const at = operations.findIndex((allowed) => !sufficient.some((each) => allowed.includes(each)));
  if (at >= 0)
    throw forbidden(
      `this needs ${sufficient.join(' or ')} on every topic that matches ${patterns[at] ?? patterns.join(', ')}`,
    );
}

/** Leaves out the templates of topics on which the user has no right. */
export async function visible<Each extends Setup>({ node }: WebServices, setups: readonly Each[]): Promise<Each[]> {
  const patternsOf = ({ content }: Setup): readonly string[] => ('patterns' in content ? content.patterns : []);
  const patterns = setups.flatMap(patternsOf);
  const { operations } = await node.ask(
    'permissions',
    patterns.map((name) => ['Topic', name]),
  );
  const hidden = new Set(patterns.filter((_, at) => operations[at]!.length === 0));
  return setups.filter((setup) => !patternsOf(setup).some((pattern) => hidden.has(pattern)));
}

export function notStored({ kind, name }: Named): SearchError {
  return new SearchError(`there is no ${kind} [${name}]`, 'resource_not_found_exception', 404);
}

function notOwn({ kind, name }: Named): SearchError {
  return forbidden(`the ${kind} [${name}] is an administrator's: changing it needs AlterConfigs on the cluster`);
}

function forbidden(reason: string): SearchError {
  return new SearchError(reason, 'security_exception', 403);
}

function refusal(reason: string): SearchError {
  return new SearchError(reason, 'illegal_argument_exception');
}
