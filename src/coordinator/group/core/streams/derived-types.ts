import type { NewTopic } from '../../../../metadata/index.ts';
import type { StreamsGroupTopologyDescriptionUpdateRequest } from '../../../../protocol/index.ts';
import type { StreamsTopology } from '../../records/streams-model.ts';
import type { GroupStatus } from './status.ts';

// State of a streams group that the coordinator derives or learns from the members. None of it is in the log.

export interface ConfiguredSubtopology {
  /** The subtopology's tasks are numbered from 0, like its input partitions. */
  readonly taskCount: number;
  /** Whether its tasks have state, which standby tasks can copy. */
  readonly isStateful: boolean;
  readonly inputs: readonly string[];
}

/** A topology resolved against the topics that currently exist. */
export interface ConfiguredTopology {
  /** The configured subtopologies by id; empty while there is a problem. */
  readonly subtopologies: ReadonlyMap<string, ConfiguredSubtopology>;
  /** Why the application cannot start yet. */
  readonly problem: GroupStatus | undefined;
  /** The internal topics that have to be created. */
  readonly missingTopics: readonly NewTopic[];
}

/** The processors of an application and their connections, for people (KIP-1331). */
export type TopologyDescription = StreamsGroupTopologyDescriptionUpdateRequest['topologyDescription'];

/** A group's topology description. Kept in memory only: the next coordinator requests it from the members again. */
export interface KnownDescription {
  readonly topology: StreamsTopology | undefined;
  readonly description: TopologyDescription | undefined;
  /** When a member was asked for it. */
  readonly askedMs: number;
  readonly isRefused: boolean;
}

export interface TopicPartitions {
  readonly topic: string;
  readonly partitions: readonly number[];
}

/** An endpoint for interactive queries, and the input partitions whose state it serves. */
export interface EndpointTasks {
  readonly userEndpoint: { readonly host: string; readonly port: number };
  readonly activePartitions: readonly TopicPartitions[];
  readonly standbyPartitions: readonly TopicPartitions[];
}

export interface EndpointInformation {
  /**
   * Identifies the content: clients send the last one that they have seen. It is a hash, since a count would start
   * again at the next coordinator. 0 if no member has an endpoint.
   */
  readonly epoch: number;
  readonly endpoints: readonly EndpointTasks[];
}
