/** The brokers that run. `before` is an older checkout of Chronik. */
export const BROKERS = ['chronik', 'before', 'kafka'] as const;
export type BrokerName = (typeof BROKERS)[number];

/** What is compared: a broker, and the settings of its topics. The sides of a broker share its processes. */
export const SIDES = {
  chronik: { title: 'Chronik', broker: 'chronik', topicSettings: [] },
  kafka: { title: 'Kafka', broker: 'kafka', topicSettings: [] },
  caching: { title: 'Chronik, `write.caching`', broker: 'chronik', topicSettings: ['write.caching=true'] },
  flushing: { title: 'Kafka, `flush.messages=1`', broker: 'kafka', topicSettings: ['flush.messages=1'] },
  before: { title: 'Chronik before', broker: 'before', topicSettings: [] },
} as const satisfies Record<string, { title: string; broker: BrokerName; topicSettings: readonly string[] }>;

export type Side = keyof typeof SIDES;
export const SIDE_NAMES = Object.keys(SIDES) as readonly Side[];
