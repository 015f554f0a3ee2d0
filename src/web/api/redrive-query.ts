import { splitList } from '../../config/index.ts';

export interface RedriveQuery {
  readonly dryRun: boolean;
  readonly unchecked: boolean;
  readonly to: string;
  readonly skip: string;
}

/** The parameters of the routes that send dead letters back. */
export const redriveQuerySchema = {
  type: 'object',
  properties: {
    dryRun: { type: 'boolean', default: false, description: 'only says what would happen' },
    unchecked: {
      type: 'boolean',
      default: false,
      description: 'also sends copies whose originals are gone or differ, and may have been aborted',
    },
    to: {
      type: 'string',
      default: '',
      description: "topics, with commas, that may get letters although only the letters' headers name them",
    },
    skip: { type: 'string', default: '', description: 'topics, with commas, whose letters are left out for good' },
  },
} as const;

export function redriveOptionsOf({ dryRun, unchecked, to, skip }: RedriveQuery) {
  return { isDryRun: dryRun, sendsUnchecked: unchecked, targets: splitList(to), skipped: splitList(skip) };
}
