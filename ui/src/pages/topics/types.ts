import type { TopicsAnswer } from '../../../../src/web/console/responses.ts';

export type TopicRow = TopicsAnswer['topics'][number];
