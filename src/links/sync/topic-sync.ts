import { KafkaError, type Setting } from '../../client/index.ts';
import { describeTopic, invalidTopicConfigs, isSettingOfCluster, ResourceType } from '../../config/index.ts';
import { ApiError, LINK_SOURCE } from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { Finding } from '../source/scope.ts';
import { copiedSettings, schemasLeftOut, settingsOf, unreadableSettings } from '../source/source-settings.ts';
import { isOtherTopic, type SourceTopic, sourceTopics } from '../source/source-topics.ts';
import type { PresentTopic, Sides } from './sides.ts';

export interface TopicRound {
  readonly findings: readonly Finding[];
  /** The findings about topics or partitions that are not mirrored. */
  readonly missing: readonly Finding[];
}

/** Creates mirrors of new topics and partitions, and keeps their settings equal to the source's. */
export class TopicSync {
  readonly #sides: Sides;
  /** Findings by topic, from the last time that its settings were read. */
  readonly #settingFindings = new Map<string, readonly Finding[]>();

  constructor(sides: Sides) {
    this.#sides = sides;
  }

  /** Runs one round. `isFull` also reads the settings of topics that are already mirrored. */
  async run(isFull: boolean): Promise<TopicRound> {
    const { source, scope, link, services } = this.#sides;
    const { topics, findings } = await sourceTopics(source, scope, { copies: new Set(this.#sides.topics().keys()) });
    const known = new Set(this.#sides.store.topics(link).map(({ name }) => name));
    const missing = findings.filter(({ kind }) => kind === 'topic');
    const miss = (subject: string, message: string): void => void missing.push({ kind: 'topic', subject, message });
    const present = this.#sides.topics();
    const copyOf = ({ name, topicId }: SourceTopic): PresentTopic | undefined => {
      const copy = present.get(name);
      return isCopying(copy) && !isOtherTopic(copy!.sourceTopicId, topicId) ? copy : undefined;
    };
    for (const topic of topics)
      if (isCopying(present.get(topic.name)) && copyOf(topic) === undefined)
        miss(topic.name, 'the source has created it again, and the new topic is not copied: delete the copy here');
    const added = topics.filter(({ name }) => {
      if (known.has(name)) return false;
      if (link.ending === 'ended') miss(name, 'it is not copied: the link was promoted without it');
      else if (services.metadata.topic(name) !== undefined) miss(name, nameTaken(name === scope.schemasTopic));
      else return true;
      return false;
    });
    const read = [...added, ...(isFull ? topics.filter(copyOf) : [])].map(({ name }) => name);
    const settings = await settingsOf(source, ResourceType.Topic, read);
    if (isFull) this.#settingFindings.clear();
    for (const topic of topics) {
      const [found, copy] = [settings.get(topic.name), copyOf(topic)];
      try {
        if (found instanceof KafkaError && copy === undefined)
          miss(topic.name, `it is not copied: ${unreadableSettings(topic.name, found).message}`);
        else if (found instanceof KafkaError)
          this.#settingFindings.set(topic.name, [unreadableSettings(topic.name, found)]);
        else if (found !== undefined) await this.#applySettings(topic, copy, found);
        const hasMore = copy !== undefined && copy.image.partitions.length < topic.partitions.length;
        if (hasMore && isCopying(this.#sides.topics().get(topic.name)))
          await this.#sides.store.addPartitions(link, copy.image, topic.partitions.length);
      } catch (error) {
        if (!(error instanceof ApiError)) throw error;
        miss(
          topic.name,
          error.code === ErrorCode.TOPIC_ALREADY_EXISTS ? nameTaken(false) : `it cannot be copied: ${error.message}`,
        );
      }
    }
    const patterns = link.ending === 'ended' ? [] : findings.filter(({ kind }) => kind === 'pattern');
    const all = [
      ...missing,
      ...patterns,
      ...this.#registryFindings(topics),
      ...[...this.#settingFindings.values()].flat(),
    ];
    return { findings: all, missing };
  }

  /** Applies a source topic's settings, and creates the mirror topic if there is none. */
  async #applySettings(
    topic: SourceTopic,
    copy: PresentTopic | undefined,
    settings: readonly Setting[],
  ): Promise<void> {
    const { link, store, services } = this.#sides;
    const { config, controller, logger } = services;
    const { name, topicId: sourceTopicId, partitions } = topic;
    const defaults = new Map(describeTopic(config, new Map(), null).map((each) => [each.name, each.value]));
    const { configs, findings: uncopied } = copiedSettings(name, settings, defaults);
    const findings = [...uncopied, ...schemasLeftOut(name, configs, this.#sides.scope)];
    this.#settingFindings.set(name, findings);
    if (copy === undefined) {
      // Create nothing while paused: deleting a link pauses it, and then deletes its mirror topics.
      if (link.isPaused) return;
      await store.addTopic(link, { name, sourceTopicId, partitions: partitions.length, configs });
      logger.info({ link: link.name, topic: name }, `began to copy ${name}`);
      return;
    }
    const own = copy.image.configs;
    // Keep settings that are specific to this cluster, or that the source does not know.
    const kept = [...own].filter(([key]) => isSettingOfCluster(key) || !settings.some((each) => each.name === key));
    const wanted = new Map([...kept, ...configs]);
    const keys = [...new Set([...own.keys(), ...wanted.keys()])].filter((key) => own.get(key) !== wanted.get(key));
    if (keys.length === 0) return;
    const refusal = invalidTopicConfigs(wanted, config);
    if (refusal !== undefined) {
      const message = `${keys.join(', ')} of the source cannot be copied. ${refusal}`;
      this.#settingFindings.set(name, [...findings, { kind: 'setting', subject: name, message }]);
      return;
    }
    const changes = new Map(keys.map((key) => [key, wanted.get(key) ?? null]));
    const basis = new Map([[LINK_SOURCE, own.get(LINK_SOURCE) ?? null]]);
    if (await controller.alterConfigs(ResourceType.Topic, name, changes, { validateOnly: false, basis }))
      logger.info({ link: link.name, topic: name, settings: keys.join(',') }, `copied settings of ${name}`);
  }

  #registryFindings(topics: readonly SourceTopic[]): Finding[] {
    const { schemasTopic } = this.#sides.scope;
    const used = this.#sides.services.config.string('kafkastore.topic');
    if (schemasTopic === used || !topics.some(({ name }) => name === schemasTopic)) return [];
    const message = `the registry of this cluster reads ${used}: set kafkastore.topic=${schemasTopic} on all nodes`;
    return [{ kind: 'schemas', subject: schemasTopic, message }];
  }
}

function isCopying(topic: PresentTopic | undefined): boolean {
  return topic !== undefined && topic.state !== 'stopping' && topic.state !== 'promoted';
}

function nameTaken(isSchemas: boolean): string {
  const remedy = isSchemas
    ? 'run "chronik link update --no-schemas"'
    : 'change the patterns with "chronik link update"';
  return `it is not copied, because this cluster has a topic of that name: delete that, or ${remedy}`;
}
