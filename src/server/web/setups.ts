import { namePattern } from '../../base/index.ts';
import { DOCUMENT_IDS, documentIdsOf, type LiveConfig, ResourceType } from '../../config/index.ts';
import { type Controller, type Metadata, PrivateResource, PrivateStore } from '../../metadata/index.ts';
import type { SetupQuestions } from '../../web/api/index.ts';
import type { WebAnswers } from './process.ts';

/** The name under which the audit lists changes. */
const RESOURCE = 'shipper-setup';

export type SetupAnswers = Pick<WebAnswers, keyof SetupQuestions>;

export function setupAnswers(sources: {
  readonly metadata: Metadata;
  readonly controller: Pick<Controller, 'alterConfigs'>;
  readonly config: LiveConfig;
}): SetupAnswers {
  const { metadata, config } = sources;
  const store = PrivateStore.ofText(PrivateResource.ShipperSetup, sources);
  let known = { version: 0, texts: new Map() as ReadonlyMap<string, string> };
  const matching = (pattern: string) => {
    if (!pattern.includes('*')) return metadata.topic(pattern) ?? [];
    const matches = namePattern(pattern);
    return metadata.topics().filter(({ name, internal }) => !internal && matches(name));
  };
  return {
    setups(version) {
      const texts = store.texts(RESOURCE);
      if (texts !== known.texts && texts.size + known.texts.size > 0) known = { version: known.version + 1, texts };
      return version === known.version ? null : { version: known.version, texts: [...texts] };
    },
    async changeSetups(changes) {
      await store.put(RESOURCE, changes);
      return null;
    },
    documentIds: (topic) => documentIdsOf(metadata.topic(topic)?.configs ?? new Map()),
    async useDocumentIds(topic) {
      if (metadata.topic(topic)?.internal !== false) return null;
      const options = { validateOnly: false, basis: new Map([[DOCUMENT_IDS, null]]) };
      await sources.controller.alterConfigs(ResourceType.Topic, topic, new Map([[DOCUMENT_IDS, 'true']]), options);
      return null;
    },
    topicTimes: (patterns) =>
      [...new Set(patterns.flatMap(matching))].map(({ id, name, configs }) => {
        const settings = config.topicSettings(configs);
        return {
          topic: name,
          topicId: id,
          retentionMs: settings.cleanupDelete ? settings.retentionMs : -1,
          hasOtherLimit: settings.isLinked || (settings.cleanupDelete && settings.retentionBytes >= 0),
          isCompacted: settings.cleanupCompact,
          beforeMsMax: settings.timestampBeforeMsMax,
          afterMsMax: settings.timestampAfterMsMax,
        };
      }),
  };
}
