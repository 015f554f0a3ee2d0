import type { NodeRequests } from '../../api/index.ts';
import type { Clock } from '../../base/index.ts';
import type { ShareGroupSettings } from '../../coordinator/index.ts';
import type { BrokerServices } from '../types.ts';
import { DeadLetterSender } from './dead-letters/dead-letter-sender.ts';
import { ShareMetrics } from './metrics.ts';
import { KeptRetries } from './retry-delays.ts';
import { ShareSessions } from './sessions.ts';
import { SharePartitions } from './share-partitions.ts';
import type { ShareStateStore } from './types.ts';

/** The broker's dependencies for serving share groups. */
export interface ShareOptions {
  /** The store for the states of share partitions. */
  readonly states: ShareStateStore;
  readonly requests: NodeRequests;
  /** Ends locks and retry delays. Default: the clock of the broker. */
  readonly lockClock?: Clock | undefined;
  /** The current settings of a group. */
  readonly settingsOf: (groupId: string) => ShareGroupSettings;
}

/** Serves share groups on the partitions that this node leads: the sessions of consumers, and their records. */
export class ShareGroups {
  readonly metrics = new ShareMetrics();
  readonly sessions: ShareSessions;
  readonly partitions: SharePartitions;
  readonly #settings = new Map<string, ShareGroupSettings>();
  readonly #readSettings: ShareOptions['settingsOf'];
  readonly #ends: readonly (() => void)[];

  constructor(services: BrokerServices, { states, requests, lockClock, settingsOf }: ShareOptions) {
    const { clock, config, metadata } = services;
    this.#readSettings = settingsOf;
    this.partitions = new SharePartitions({
      clock: lockClock ?? clock,
      states,
      deadLetters: new DeadLetterSender({ ...services, requests, metrics: this.metrics, settingsOf }),
      metrics: this.metrics,
      retries: new KeptRetries(),
      settingsOf: (groupId) => this.settingsOf(groupId),
    });
    this.sessions = new ShareSessions(
      () => config.number('group.share.max.share.sessions'),
      ({ groupId, memberId }) => this.#onLeft(groupId, memberId),
    );
    this.metrics.sessions = () => this.sessions.size;
    const forgetSettings = (): void => this.#settings.clear();
    this.#ends = [
      config.onChange(forgetSettings),
      metadata.onChange(({ kind }) => {
        if (kind === 'configs-changed' || kind === 'replaced') forgetSettings();
      }),
    ];
  }

  /** The current settings of a group. Cached while it has consumers, which ask for them many times a second. */
  settingsOf(groupId: string): ShareGroupSettings {
    const known = this.#settings.get(groupId);
    if (known !== undefined) return known;
    const settings = this.#readSettings(groupId);
    if (this.sessions.has(groupId)) this.#settings.set(groupId, settings);
    return settings;
  }

  close(): void {
    this.partitions.closeAll();
    this.sessions.closeAll();
    for (const end of this.#ends) end();
  }

  #onLeft(groupId: string, memberId: string): void {
    for (const share of this.partitions.ofGroup(groupId)) share.release(memberId);
    const isUsed = (): boolean => this.sessions.has(groupId);
    if (isUsed()) return;
    this.#settings.delete(groupId);
    void this.partitions.closeGroup(groupId, isUsed);
  }
}
