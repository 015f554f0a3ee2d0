import type { LinkDetails, LinksAnswer } from '../../../../src/web/console/responses.ts';

export type { LinkDetails };
export type LinkRow = LinksAnswer['links'][number];
export type TopicRow = LinkDetails['topics'][number];
/** The figures common to a link and each of its topics. */
export type Figures = Omit<TopicRow, 'name'>;
