import type { Uuid } from '../../base/index.ts';
import type { NewTopic, PartitionMove, ReassignOptions, TopicImage } from '../../metadata/index.ts';
import type { NodeId } from '../../raft/index.ts';

// Requests for topics and settings that nodes send to the controller, as JSON: maps are lists of pairs.

export interface NewTopicRequest {
  readonly id: Uuid;
  readonly topic: Omit<NewTopic, 'assignments' | 'configs'> & {
    readonly assignments: readonly (readonly [number, readonly NodeId[]])[];
    readonly configs: readonly (readonly [string, string | null])[];
  };
  readonly options: { readonly validateOnly: boolean; readonly internal?: boolean };
}

/** The response to a {@link NewTopicRequest}. */
export type NewTopicReply = Omit<TopicImage, 'configs'> & { readonly configs: readonly (readonly [string, string])[] };

export interface PartitionsRequest {
  readonly name: string;
  readonly count: number;
  readonly assignments: readonly (readonly NodeId[])[] | null;
  readonly options: { readonly validateOnly: boolean };
}

export interface ReassignRequest {
  readonly moves: readonly PartitionMove[];
  readonly options: ReassignOptions;
}

export interface ConfigsRequest {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly changes: readonly (readonly [string, string | null])[];
  readonly basis: readonly (readonly [string, string | null])[];
  readonly validateOnly: boolean;
}
