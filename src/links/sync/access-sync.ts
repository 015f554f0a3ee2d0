import { changeQuotas, changeSettings, createAcls, KafkaError, listQuotas } from '../../client/index.ts';
import { ConfigSource, describedValue, invalidGroupConfigs, ResourceType } from '../../config/index.ts';
import { unsupportedSetting } from '../../metadata/index.ts';
import { ErrorCode, errorInfo } from '../../protocol/index.ts';
import { AclPermission, type AclRule, entityName, type QuotaEntity } from '../../security/index.ts';
import { chooseAcls } from '../source/acl-choice.ts';
import type { Finding } from '../source/scope.ts';
import { aclsOf, aclsWithoutAuthorizer, aclText, unlessMissing } from '../source/source-access.ts';
import { settingsOf } from '../source/source-settings.ts';
import { deadLettersWithoutTopic } from './dead-letters.ts';
import type { Sides } from './sides.ts';

const ACLS_PER_REQUEST = 500;
const ENDED = 'the link is promoted';

/** Adds the source's ACLs that are missing here; never removes one. After the promotion, only reports them. */
export async function syncAcls(sides: Sides): Promise<Finding[]> {
  const { source, here, scope, services } = sides;
  const theirs = scope.acls ? ((await aclsOf(source)) ?? []) : [];
  if (theirs.length === 0) return [];
  const ours = await aclsOf(here);
  const copies = sides.topics();
  const others = Array.from(services.metadata.topics(), ({ name }) => name).filter((name) => !copies.has(name));
  const hasEnded = sides.link.ending === 'ended';
  const promoted = [...copies.values()].filter(
    ({ state }) => !hasEnded && (state === 'stopping' || state === 'promoted'),
  );
  const topics = { copies: [...copies.keys()], others, promoted: promoted.map(({ name }) => name) };
  const { copied, findings: uncopied } = chooseAcls(theirs, ours ?? [], scope, topics);
  if (copied.length + uncopied.length === 0) return [];
  if (ours === undefined) return [aclsWithoutAuthorizer(theirs.length)];
  if (hasEnded)
    return [
      ...copied.map((acl) => ({ kind: 'acl', subject: aclText(acl), message: `it is not copied: ${ENDED}` })),
      ...uncopied,
    ];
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
  for (const permission of [AclPermission.Deny, AclPermission.Allow]) {
    const missing = copied.filter((acl) => acl.permission === permission);
    // Without a denial, the permissions would allow more than they do at the source.
    if (findings.length > 0 && missing.length > 0)
      findings.push({ kind: 'acl', subject: 'ACLs', message: `${missing.length} permissions wait for those denials` });
    else
      for (let at = 0; at < missing.length; at += ACLS_PER_REQUEST) await add(missing.slice(at, at + ACLS_PER_REQUEST));
  }
  return [...findings, ...uncopied];
}

/**
 * Mirrors values that the operators of this cluster may also set: quotas, and the settings of groups. A value is
 * written if there is none here, or if it has changed at the source; another difference is reported. None is removed.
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
    const theirs = scope.quotas ? ((await unlessMissing(listQuotas(source))) ?? []) : [];
    if (theirs.length === 0) return [];
    const ours = new Map((await listQuotas(here)).map(({ entity, values }) => [entityName(entity), values]));
    const [findings, seen] = [[] as Finding[], new Map<string, number>()];
    for (const { entity, values } of theirs) {
      for (const [name, value] of values) {
        const key = JSON.stringify([entityName(entity), name]);
        const own = ours.get(entityName(entity))?.get(name);
        const message = await this.#follow(name, value, own, this.#quotas.get(key), () =>
          changeQuotas(here, entity, new Map([[name, value]])),
        );
        seen.set(key, message === undefined ? value : (this.#quotas.get(key) ?? value));
        if (message !== undefined) findings.push({ kind: 'quota', subject: entityText(entity), message });
      }
    }
    this.#quotas = seen;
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
    const { config, metadata } = this.#sides.services;
    for (const { group, own } of set) {
      // Values such as a heartbeat interval and a session timeout are only valid together.
      const refusal =
        invalidGroupConfigs(own, config) ??
        [...own.keys()].map((name) => unsupportedSetting(name, metadata.featureLevel)).find(Boolean);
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

function entityText(entity: QuotaEntity): string {
  return Object.entries(entity)
    .map(([type, name]) => `${type} ${name ?? '(default)'}`)
    .join(', ');
}
