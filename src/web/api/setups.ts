/** How long a topic keeps records, and which timestamps it takes. */
export interface TopicTimes {
  readonly topic: string;
  readonly topicId: string;
  /** -1: records are not deleted by age. */
  readonly retentionMs: number;
  /** Records are also deleted when a partition reaches a size, or when the source of a link deletes them. */
  readonly hasOtherLimit: boolean;
  readonly isCompacted: boolean;
  readonly beforeMsMax: number;
  readonly afterMsMax: number;
}

/** What shippers install: templates, pipelines and policies. The node stores them in the metadata as opaque texts. */
export interface SetupQuestions {
  /** Takes the version that the caller has; null if that is still the current one. */
  readonly setups: {
    readonly parameter: number;
    readonly answer: { readonly version: number; readonly texts: readonly (readonly [string, string])[] } | null;
  };
  /** Sets or deletes texts by key, and resolves when this node has applied the change. */
  readonly changeSetups: {
    readonly parameter: readonly (readonly [key: string, text: string | null])[];
    readonly answer: null;
  };
  /** The setting `document.ids` of a topic; null if it is not set. */
  readonly documentIds: { readonly parameter: string; readonly answer: boolean | null };
  /** Sets it to true unless it is set, for a topic to which a user has written a document with an id. */
  readonly useDocumentIds: { readonly parameter: string; readonly answer: null };
  /** Time settings of the topics that match these names or patterns. A shipper may rarely describe settings. */
  readonly topicTimes: { readonly parameter: readonly string[]; readonly answer: readonly TopicTimes[] };
}
