/** What the server answers about groups; the fields are explained in src/web/console/groups/. */
export interface GroupRow {
  readonly group: string;
  readonly type: GroupType;
  readonly state: string;
  readonly protocolType: string;
  readonly coordinator: number;
  readonly members: number;
  readonly topics: readonly string[];
  readonly topicCount: number;
  readonly lag: number | null;
  readonly lagPerSecond: number | null;
  readonly lags: readonly number[];
  readonly problem: string | null;
  readonly isUrgent: boolean;
}

type GroupType = 'classic' | 'consumer' | 'share' | 'streams';

export interface GroupsAnswer {
  readonly total: number;
  readonly offset: number;
  readonly states: readonly string[];
  readonly problems: number;
  readonly groups: readonly GroupRow[];
}

export interface Place {
  readonly topic: string;
  readonly partition: number;
}

export interface Finding {
  readonly tone: 'bad' | 'warn' | 'plain';
  readonly text: string;
  readonly advice?: string;
  readonly partition?: Place;
  readonly member?: string;
}

export interface Member {
  readonly member: string;
  readonly instance: string | null;
  readonly client: string;
  readonly host: string;
  readonly rack: string | null;
  readonly assigned: readonly { readonly topic: string; readonly partitions: readonly number[] }[] | null;
  readonly subscribed: readonly string[];
  readonly lag: number | null;
  readonly committedMs: number | null;
  readonly tasks?: Readonly<Record<'active' | 'standby' | 'warmup', readonly string[]>>;
}

export interface PartitionRow extends Place {
  readonly committed: number | null;
  readonly logStartOffset: number | null;
  readonly endOffset: number | null;
  readonly stableOffset: number | null;
  readonly lag: number | null;
  readonly member: string | null;
  readonly committedMs: number | null;
}

export interface TopologyTopic {
  readonly topic: string;
  readonly partitions: number;
}

export interface Subtopology {
  readonly id: string;
  readonly sources: readonly TopologyTopic[];
  readonly repartitionSources: readonly TopologyTopic[];
  readonly repartitionSinks: readonly TopologyTopic[];
  readonly changelogs: readonly TopologyTopic[];
  readonly tasks: readonly {
    readonly partition: number;
    readonly active: string | null;
    readonly standby: readonly string[];
    readonly warmup: readonly string[];
  }[];
}

export interface Deliveries extends Place {
  readonly acquired: number;
  readonly released: number;
  readonly givenUp: number;
  readonly worst: readonly {
    readonly first: number;
    readonly last: number;
    readonly deliveries: number;
    readonly member: string | null;
    readonly lockedForMs: number | null;
  }[];
}

export interface GroupDetails {
  readonly group: string;
  readonly type: GroupType;
  readonly state: string;
  readonly protocol: string | null;
  readonly protocolType: string;
  readonly coordinator: string;
  readonly takenMs: number;
  readonly totalLag: number;
  readonly readPerSecond: number | null;
  readonly writtenPerSecond: number | null;
  readonly lagPerSecond: number | null;
  readonly catchUpMs: number | null;
  readonly oldestMs: number | null;
  readonly findings: readonly Finding[];
  readonly memberCount: number;
  readonly members: readonly Member[];
  readonly partitionCount: number;
  readonly partitions: readonly PartitionRow[];
  readonly topology?: readonly Subtopology[];
  readonly share?: {
    readonly deadLetterTopic: string | null;
    readonly deliveriesMax: number;
    readonly deliveries: readonly Deliveries[];
  };
}
