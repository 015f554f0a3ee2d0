import { changeQuotas, changeSettings, createAcls, deleteAcls, KafkaError, listQuotas } from '../../client/index.ts';
import { ConfigSource, describedValue, invalidGroupConfigs, ResourceType } from '../../config/index.ts';
import { ErrorCode, errorInfo } from '../../protocol/index.ts';
import { type AclRule, aclKey, type QuotaEntity } from '../../security/index.ts';
import { chooseAcls, isDenial, revokedAcls } from '../source/acl-choice.ts';
import type { Finding } from '../source/scope.ts';
import { aclsOf, aclsWithoutAuthorizer, aclText, unlessMissing } from '../source/source-access.ts';
import { settingsOf } from '../source/source-settings.ts';
import { copiedAcls, copiedQuotas, type Quota, quotaKey } from './copied-access.ts';
import { deadLettersWithoutTopic } from './dead-letters.ts';
import type { Sides } from './sides.ts';

const ACLS_PER_REQUEST = 500;
const ENDED = 'the link is promoted';

/**
 * Adds the source's ACLs that are missing here, and removes those that it has added and the source no longer has. After
 * the promotion, only reports missing ones.
 */
export async function syncAcls(sides: Sides): Promise<Finding[]> {
  const { source, here, scope, services } = sides;
  const records = copiedAcls(sides);
  const theirs = scope.acls ? await aclsOf(source) : undefined;
  if (theirs === undefined || theirs.length + records.all().length === 0) return [];
  const ours = await aclsOf(here);
  const copies = sides.topics();
  const others = Array.from(services.metadata.topics(), ({ name }) => name).filter((name) => !copies.has(name));
  const hasEnded = sides.link.ending === 'ended';
  const promoted = [...copies.values()].filter(
    ({ state }) => !hasEnded && (state === 'stopping' || state === 'promoted'),
  );
  const topics = { copies: [...copies.keys()], others, promoted: promoted.map(({ name }) => name) };
  const { copied, findings: uncopied } = chooseAcls(theirs, ours ?? [], scope, topics);
  if (ours === undefined) return copied.length + uncopied.length === 0 ? [] : [aclsWithoutAuthorizer(theirs.length)];
  if (hasEnded)
    return [
      ...copied.map((acl) => ({ kind: 'acl', subject: aclText(acl), message: `it is not copied: ${ENDED}` })),
      ...uncopied,
    ];
  const present = new Set(ours.map(aclKey));
  const added = records.all().filter((acl) => present.has(aclKey(acl)));
  // Somebody has removed these here, and may add them again as their own.
  await records.forget(records.all().filter((acl) => !present.has(aclKey(acl))));
  const { revoked, remainders, findings: kept } = revokedAcls(theirs, ours, added, scope, topics);
  const findings: Finding[] = [];
  const add = async (acls: readonly AclRule[]): Promise<void> => {
    try {
      await createAcls(here, acls);
    } catch (error) {
      const message = refusalOf(error);
      if (acls.length === 1) findings.push({ kind: 'acl', subject: aclText(acls[0]!), message });
      else for (const acl of acls) await add([acl]);
    }
  };
  const addAll = async (acls: readonly AclRule[]): Promise<void> => {
    await records.record(acls);
    for (let at = 0; at < acls.length; at += ACLS_PER_REQUEST) await add(acls.slice(at, at + ACLS_PER_REQUEST));
  };
  const remove = async (acls: readonly AclRule[]): Promise<void> => {
    for (const acl of acls) await deleteAcls(here, acl);
    await records.forget(acls);
  };
  const missing = [...copied, ...remainders.filter((acl) => !present.has(aclKey(acl)))];
  const permissions = missing.filter((acl) => !isDenial(acl));
  await addAll(missing.filter(isDenial));
  // Without a denial, the permissions would allow more than they do at the source.
  if (findings.length > 0 && permissions.length > 0)
    findings.push({
      kind: 'acl',
      subject: 'ACLs',
      message: `${permissions.length} permissions wait for those denials`,
    });
  else await addAll(permissions);
  await remove(revoked.filter((acl) => !isDenial(acl)));
  // A refused denial may be the successor of one of these.
  if (findings.length === 0) await remove(revoked.filter(isDenial));
  return [...findings, ...uncopied, ...kept];
}

/**
 * Mirrors values that the operators of this cluster may also set: quotas, and the settings of groups. A value is
 * written if there is none here, or if it has changed at the source; another difference is reported. A quota
 * that the link has added goes with that of the source, unless it was changed here.
 */
export class ValueSync {
  readonly #sides: Sides;
  #quotas = new Map<string, number>();
  #groupSettings = new Map<string, string>();

  constructor(sides: Sides) {
    this.#sides = sides;
  }

  async quotas(): Promise<Finding[]> {
    const { source, here, scope } = this.#sides;
    const records = copiedQuotas(this.#sides);
    const listed = scope.quotas ? await unlessMissing(listQuotas(source)) : undefined;
    if (listed === undefined || listed.length + records.all().length === 0) return [];
    const [theirs, ours] = [quotasByKey(listed), quotasByKey(await listQuotas(here))];
    const change = ({ entity, name }: Quota, value: number | null) =>
      changeQuotas(here, entity, new Map([[name, value]]));
    const copied = new Map(records.all().map((each) => [quotaKey(each), each]));
    const [findings, seen] = [[] as Finding[], new Map<string, number>()];
    for (const [key, quota] of theirs) {
      const { entity, name, value } = quota;
      const [own, before] = [ours.get(key)?.value, this.#quotas.get(key) ?? copied.get(key)?.value];
      const message = await this.#follow(name, value, own, before, async () => {
        if (own === undefined || copied.has(key)) await records.record([quota]);
        await change(quota, value);
      });
      seen.set(key, message === undefined ? value : (before ?? value));
      if (message !== undefined) findings.push({ kind: 'quota', subject: entityText(entity), message });
    }
    this.#quotas = seen;
    const removed = [...copied].filter(([key]) => !theirs.has(key) && this.#sides.link.ending !== 'ended');
    for (const [key, quota] of removed) if (ours.get(key)?.value === quota.value) await change(quota, null);
    await records.forget(removed.map(([, quota]) => quota));
    return findings;
  }

  async groupSettings(groups: readonly string[]): Promise<Finding[]> {
    const { source, here } = this.#sides;
    const ownOf = async (client: typeof source, names: readonly string[]) =>
      [...(await settingsOf(client, ResourceType.Group, names))].map(([group, settings]) => {
        const own =
          settings instanceof KafkaError
            ? []
            : settings.filter(({ configSource }) => configSource === ConfigSource.Group);
        return {
          group,
          own: new Map(own.map(({ name, value }) => [name, describedValue(ResourceType.Group, name, value ?? '')])),
          error: settings instanceof KafkaError ? settings : undefined,
        };
      });
    const theirs = await ownOf(source, groups);
    const set = theirs.filter(({ own }) => own.size > 0);
    const ours = new Map(
      (
        await ownOf(
          here,
          set.map(({ group }) => group),
        )
      ).map(({ group, own }) => [group, own]),
    );
    const [findings, seen] = [[] as Finding[], new Map<string, string>()];
    const refused = theirs.filter(({ error }) => error?.is(ErrorCode.GROUP_AUTHORIZATION_FAILED));
    for (const { group } of refused)
      findings.push({
        kind: 'rights',
        subject: group,
        message: 'the settings of the group are not copied: the login at the source lacks DescribeConfigs on it',
      });
    const { config } = this.#sides.services;
    for (const { group, own } of set) {
      // Values such as a heartbeat interval and a session timeout are only valid together.
      const refusal = invalidGroupConfigs(own, config);
      if (refusal !== undefined)
        findings.push({ kind: 'group', subject: group, message: `its settings are not copied: ${refusal}` });
      const lost = deadLettersWithoutTopic(this.#sides, group, own.get('errors.deadletterqueue.topic.name') ?? '');
      if (lost !== undefined) findings.push({ kind: 'group', subject: group, message: lost });
      const changes: [string, string][] = [];
      for (const [name, value] of refusal === undefined ? own : []) {
        const key = JSON.stringify([group, name]);
        const message = await this.#follow(
          name,
          value,
          ours.get(group)?.get(name),
          this.#groupSettings.get(key),
          async () => void changes.push([name, value]),
        );
        seen.set(key, value);
        if (message !== undefined) findings.push({ kind: 'group', subject: group, message });
      }
      if (changes.length > 0)
        await changeSettings(here, { resourceType: ResourceType.Group, resourceName: group }, changes, []);
    }
    this.#groupSettings = seen;
    return findings;
  }

  /** Mirrors one value if allowed. Resolves with the reason if this cluster's value stays different. */
  async #follow<Value>(
    name: string,
    value: Value,
    own: Value | undefined,
    before: Value | undefined,
    write: () => Promise<void>,
  ): Promise<string | undefined> {
    if (own === value) return undefined;
    if (own !== undefined && (before === undefined || before === value))
      return `${name} is ${value} at the source; this cluster keeps its own value, ${own}`;
    if (this.#sides.link.ending === 'ended') return `${name}=${value} is not copied: ${ENDED}`;
    return write().then(
      () => undefined,
      (error: unknown) => `${name}=${value} is not copied: ${refusalOf(error)}`,
    );
  }
}

/** Returns the message of a permanent error. Rethrows transient ones, so that a promotion waits for a retry. */
function refusalOf(error: unknown): string {
  if (error instanceof KafkaError && errorInfo.get(error.code)?.retriable !== true) return error.message;
  throw error;
}

function quotasByKey(entries: Awaited<ReturnType<typeof listQuotas>>): Map<string, Quota> {
  const quotas = entries.flatMap(({ entity, values }) =>
    Array.from(values, ([name, value]) => ({ entity, name, value })),
  );
  return new Map(quotas.map((each) => [quotaKey(each), each]));
}

function entityText(entity: QuotaEntity): string {
  return Object.entries(entity)
    .map(([type, name]) => `${type} ${name ?? '(default)'}`)
    .join(', ');
}
