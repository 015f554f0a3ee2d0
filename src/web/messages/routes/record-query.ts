import { FORMATS, type Format } from '../../../decoding/index.ts';
import { type PlaceQuery, placeQuery } from '../reading/place.ts';

/** What every route that returns records understands. */
export interface RecordQuery extends PlaceQuery {
  readonly limit: number;
  readonly filter?: string;
  readonly search?: string;
  readonly query?: string;
  readonly timeZone?: string;
  readonly values: 'json' | 'text';
  readonly maxLength: number;
  readonly keyFormat?: Format;
  readonly valueFormat?: Format;
}

const format = { type: 'string', enum: FORMATS } as const;

/** How records are shown. */
export const viewQuery = {
  values: {
    type: 'string',
    enum: ['json', 'text'],
    default: 'json',
    description: 'text: keys and values as text, for programs whose JSON parser changes large numbers',
  },
  maxLength: {
    type: 'integer',
    minimum: 1,
    default: 100_000,
    description:
      'longer keys and values are cut and marked; the record itself, at …/records/PARTITION/OFFSET, is complete',
  },
  keyFormat: { ...format, description: 'how keys are encoded; recognized if absent' },
  valueFormat: { ...format, description: 'how values are encoded; recognized if absent' },
} as const;

/** Which records match. */
export const filterQuery = {
  filter: {
    type: 'string',
    maxLength: 10_000,
    description:
      "only records for which this JavaScript is true, such as value.total > 100 && headers.source == 'web'; it can use value, key, headers, offset, partition, timestamp and topic",
  },
  search: { type: 'string', maxLength: 1_000, description: 'only records with this text in key, value or headers' },
  query: {
    type: 'string',
    maxLength: 4_000,
    description:
      'only records that match this query, as in the console: status:failed total > 100; all its parts must match',
  },
  timeZone: {
    type: 'string',
    maxLength: 64,
    description: 'such as Europe/Berlin: the zone of the times that `query` compares with the timestamp. Default: UTC',
  },
} as const;

export const recordQuery = { ...placeQuery, ...filterQuery, ...viewQuery } as const;

export const topicParams = {
  type: 'object',
  properties: { topic: { type: 'string', maxLength: 249 } },
  required: ['topic'],
} as const;
