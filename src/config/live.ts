import { assert } from '../base/index.ts';
import { canonicalName, isListenerSetting, listenerSettingName } from './names.ts';
import { isRestoring } from './restoring.ts';
import { brokerSchema, brokerSynonyms, groupBound, groupSchema, topicSchema, topicSynonyms } from './schema/index.ts';
import { schemaRulesOf } from './schema-rules.ts';
import { fileKey } from './secret-file.ts';
import { timeFieldsOf } from './time-fields.ts';
import { ConfigSource, type LiveConfig, type Overrides, type SourcedValue, type TopicSettings } from './types.ts';
import { isTrue, splitList } from './values.ts';
import { writeCachingOf } from './write-caching.ts';

const NONE: Overrides = new Map();

/**
 * The settings of one server. In order of precedence (KIP-226): dynamic values of this broker, dynamic defaults of the
 * cluster, static values, built-in defaults. Reads are map look-ups; a number is parsed once.
 */
export class ServerConfig implements LiveConfig {
  /** See ServerOptions. */
  loops = 1;
  #static: Overrides;
  #dynamicDefaults: Overrides = NONE;
  #dynamicBroker: Overrides = NONE;
  /** The overrides in `#dynamicBroker` that are for one listener, by their canonical names. */
  #dynamicListeners: Overrides = NONE;
  readonly #onRead: ((name: string) => void) | undefined;
  readonly #listeners = new Set<() => void>();
  readonly #numbers = new Map<string, number>();
  #topicDefaults: TopicSettings | undefined;

  /** `settings`: the static values by name, already validated. `onRead` gets the name of each that is looked up. */
  constructor(settings: Overrides = NONE, onRead?: (name: string) => void) {
    this.#onRead = onRead;
    this.#static = settings;
  }

  /** Replaces the dynamic settings by those of the metadata and notifies the listeners. Unknown names are ignored. */
  setDynamic(clusterDefaults: Overrides, ownBroker: Overrides): void {
    this.#dynamicDefaults = clusterDefaults;
    this.#dynamicBroker = ownBroker;
    this.#dynamicListeners = new Map(
      [...this.dynamicListenerSettings()].map(([name, value]) => [canonicalName(name), value]),
    );
    this.#numbers.clear();
    this.#topicDefaults = undefined;
    for (const listener of this.#listeners) listener();
  }

  /** Replaces a port of 0 by the one that the system has chosen, so that DescribeConfigs tells commands where it is. */
  setChosenPort(name: string, port: number): void {
    this.#static = new Map(this.#static).set(name, String(port));
    this.#numbers.delete(name);
  }

  number(name: string): number {
    const known = this.#numbers.get(name);
    if (known !== undefined) return known;
    const number = this.#effectiveNumber(name);
    assert(number !== undefined, `the setting ${name} exists and has a numeric value`);
    this.#numbers.set(name, number);
    return number;
  }

  /** This event loop's part of a limit of the whole node. Values that mean "no limit" stay. */
  share(name: string): number {
    const limit = this.number(name);
    return Number.isSafeInteger(limit) && limit > 0 ? Math.ceil(limit / this.loops) : limit;
  }

  boolean(name: string): boolean {
    return isTrue(this.#text(name));
  }

  string(name: string): string {
    return this.#text(name) ?? '';
  }

  list(name: string): readonly string[] {
    return splitList(this.#text(name) ?? '');
  }

  listenerText(listener: string, name: string, mechanism?: string): string {
    const own = mechanism === undefined ? undefined : this.ownListenerText(`${listener}.${mechanism}`, name);
    return own ?? this.ownListenerText(listener, name) ?? this.string(name);
  }

  ownListenerText(listener: string, name: string): string | undefined {
    const own = listenerSettingName(listener, name);
    return this.#dynamicListeners.get(own) ?? this.#given(own);
  }

  listenerFile(listener: string, name: string): string | undefined {
    const own = listenerSettingName(listener, name);
    if (this.#dynamicListeners.has(own)) return undefined;
    return this.#static.get(fileKey(this.#static.has(own) ? own : name));
  }

  withBrokerSettings(overrides: Overrides): LiveConfig {
    const config = new ServerConfig(this.#static);
    config.setDynamic(this.#dynamicDefaults, overrides);
    return config;
  }

  dynamicListenerSettings(): Overrides {
    return new Map([...this.#dynamicBroker].filter(([name]) => isListenerSetting(name)));
  }

  topicSettings(overrides: Overrides): TopicSettings {
    if (overrides.size > 0) return this.#resolveTopic(overrides);
    this.#topicDefaults ??= this.#resolveTopic(NONE);
    return this.#topicDefaults;
  }

  groupNumber(overrides: Overrides, name: string): number {
    const own = overrides.get(name);
    const fallback = `group.${name}`;
    const value = own === undefined ? this.number(fallback) : Number(own);
    const bound = (which: 'min' | 'max'): number | undefined => {
      const bounding = groupBound(name, which);
      return bounding === undefined ? undefined : this.number(bounding);
    };
    return Math.min(Math.max(value, bound('min') ?? value), bound('max') ?? value);
  }

  groupText(overrides: Overrides, name: string): string {
    const own = overrides.get(name);
    if (own !== undefined) return own.trim();
    const fallback = `group.${name}`;
    return brokerSchema.has(fallback) ? this.string(fallback) : (groupSchema.get(name)?.defaultValue ?? '');
  }

  sources(name: string): readonly SourcedValue[] {
    const found: SourcedValue[] = [];
    for (const link of brokerSynonyms(name)) {
      const add = (value: string | null | undefined, source: ConfigSource): void => {
        if (value !== undefined && value !== null) found.push({ name: link.name, value, source });
      };
      add(this.#dynamicBroker.get(link.name), ConfigSource.DynamicBroker);
      add(this.#dynamicDefaults.get(link.name), ConfigSource.DynamicDefault);
      add(this.#static.get(link.name), ConfigSource.Static);
      add(brokerSchema.get(link.name)?.defaultValue, ConfigSource.Default);
    }
    return found;
  }

  dynamicDefaults(): Overrides {
    return this.#dynamicDefaults;
  }

  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  #text(name: string): string | null {
    const setting = brokerSchema.get(name);
    assert(setting !== undefined, `the setting ${name} exists`);
    const given = this.#given(name);
    return (setting.type === 'password' ? given : given?.trim()) ?? setting.defaultValue;
  }

  #given(name: string): string | undefined {
    this.#onRead?.(name);
    return this.#dynamicBroker.get(name) ?? this.#dynamicDefaults.get(name) ?? this.#static.get(name);
  }

  /** Uses the first synonym that is set, or else the first that has a default. */
  #effectiveNumber(name: string): number | undefined {
    const links = brokerSynonyms(name);
    const link =
      links.find(({ name: synonym }) => this.#given(synonym) !== undefined) ??
      links.find(({ name: synonym }) => (brokerSchema.get(synonym)?.defaultValue ?? null) !== null);
    const text = link === undefined ? null : this.#text(link.name);
    if (link === undefined || text === null) return undefined;
    const unit = links.find(({ name: asked }) => asked === name)?.scale ?? 1;
    const value = Number(text);
    // A negative time means "never" in any unit.
    if (value < 0 && links.length > 1) return -1;
    return (value * link.scale) / unit;
  }

  #resolveTopic(overrides: Overrides): TopicSettings {
    const number = (name: string): number => {
      const own = overrides.get(name);
      if (own !== undefined) return Number(own);
      const synonym = topicSynonyms.get(name);
      return synonym === undefined ? Number(topicSchema.get(name)!.defaultValue) : this.number(synonym);
    };
    const text = (name: string): string => overrides.get(name)?.trim() ?? this.string(topicSynonyms.get(name)!);
    const flag = (name: string): boolean => isTrue(overrides.get(name) ?? topicSchema.get(name)!.defaultValue);
    /** -2 stands for the other setting. */
    const orElse = (name: string, other: string): number => (number(name) === -2 ? number(other) : number(name));
    // The default interval would upload the records that a lag is meant to hold back.
    const hasInterval =
      number('remote.copy.lag.ms') === 0 ||
      overrides.has('remote.copy.interval.ms') ||
      this.sources('log.remote.copy.interval.ms')[0]?.source !== ConfigSource.Default;
    const cleanup = splitList(text('cleanup.policy'));
    const isLinked = overrides.has('link.source');
    return {
      segmentBytesMax: number('segment.bytes'),
      segmentMsMax: number('segment.ms'),
      segmentJitterMs: number('segment.jitter.ms'),
      indexIntervalBytes: number('index.interval.bytes'),
      indexBytesMax: number('segment.index.bytes'),
      retentionMs: isLinked ? -1 : number('retention.ms'),
      retentionBytes: isLinked ? -1 : number('retention.bytes'),
      cleanupDelete: cleanup.includes('delete'),
      cleanupCompact: cleanup.includes('compact'),
      minCleanableDirtyRatio: number('min.cleanable.dirty.ratio'),
      minCompactionLagMs: number('min.compaction.lag.ms'),
      maxCompactionLagMs: number('max.compaction.lag.ms'),
      deleteRetentionMs: number('delete.retention.ms'),
      fileDeleteDelayMs: number('file.delete.delay.ms'),
      remoteEnabled: flag('remote.storage.enable'),
      remoteCopyDisabled: flag('remote.log.copy.disable'),
      localRetentionMs: orElse('local.retention.ms', 'retention.ms'),
      localRetentionBytes: orElse('local.retention.bytes', 'retention.bytes'),
      writeCaching: flag('write.caching') ? writeCachingOf(number) : undefined,
      maxMessageBytes: number('max.message.bytes'),
      decompressedRecordBytesMax: number('max.decompressed.message.bytes'),
      timestampType: text('message.timestamp.type') === 'LogAppendTime' ? 'LogAppendTime' : 'CreateTime',
      timestampBeforeMsMax: number('message.timestamp.before.max.ms'),
      timestampAfterMsMax: number('message.timestamp.after.max.ms'),
      compressionType: text('compression.type'),
      minInsyncReplicas: number('min.insync.replicas'),
      remoteDeleteOnDisable: flag('remote.log.delete.on.disable'),
      remoteCopyIntervalMs: hasInterval ? number('remote.copy.interval.ms') : -1,
      remoteCopyLagMs: number('remote.copy.lag.ms'),
      remoteCopyLagBytes: number('remote.copy.lag.bytes'),
      remoteSource: overrides.get('remote.source') ?? '',
      isRestoring: isRestoring(overrides),
      isLinked,
      schemaRules: schemaRulesOf(overrides),
      iceberg: flag('iceberg.enable')
        ? {
            commitIntervalMs: number('iceberg.commit.interval.ms'),
            partitionBy:
              overrides.get('iceberg.partition.by')?.trim() ?? topicSchema.get('iceberg.partition.by')!.defaultValue!,
            snapshotRetentionMs: number('iceberg.snapshot.retention.ms'),
            timeFields: timeFieldsOf(overrides),
          }
        : undefined,
    };
  }
}

/**
 * Static settings in which dynamic ones of listeners have replaced those of the same name, for a process without the
 * metadata.
 */
export function withListenerSettings(settings: Overrides, dynamic: Overrides): Overrides {
  const merged = new Map(settings);
  for (const [name, value] of dynamic) merged.set(canonicalName(name), value).delete(fileKey(canonicalName(name)));
  return merged;
}
