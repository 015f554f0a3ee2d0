import { z } from 'zod';
import { path } from '../routes.ts';
import { type ListAnswer, listGap, listInput, name, tool } from './tool.ts';

interface GroupList extends ListAnswer {
  readonly unchecked: number;
  readonly warnings: readonly string[];
  readonly groups: readonly {
    readonly topics: readonly string[];
    readonly topicCount: number;
    readonly lags: unknown;
  }[];
}

interface Group {
  readonly members: readonly object[];
  readonly memberCount: number;
  readonly partitions: readonly object[];
  readonly partitionCount: number;
  readonly unknownLagCount: number;
}

export const groupTools = [
  tool(
    'list_groups',
    'List consumer, share and streams groups with state, lag (null if unknown) and problem. Groups with an urgent problem come first, then those with the largest lag.',
    {
      ...listInput,
      topic: name.optional().describe('Only groups that read this topic'),
      problems: z.boolean().default(false).describe('Only groups with an urgent problem'),
    },
    async (input, routes) => {
      const { warnings, ...list } = await routes.get<GroupList>('/_api/groups', input);
      const groups = list.groups.map(({ lags: _, ...group }) => group);
      const hasMoreTopics = groups.some(({ topics, topicCount }) => topics.length < topicCount);
      return {
        answer: { ...list, groups },
        gaps: [
          ...warnings,
          listGap(list, groups),
          list.unchecked > 0 && `${list.unchecked} active groups were not examined, and may have a problem too.`,
          hasMoreTopics && 'Some groups read more topics than are listed (topicCount); describe_group has all.',
        ],
      };
    },
  ),
  tool(
    'describe_group',
    [
      'Explain why a group lags: "findings" has the reasons with advice, the most important first.',
      'Also returns members and the lag of each partition: end offset minus committed offset, null without a commit.',
      'Points in time, in ms since 1970: takenMs (now), oldestMs (timestamp of the oldest unread record),',
      'committedMs (last commit), stillMs (the offset has not moved since then).',
      'catchUpMs is the duration until the lag is 0, or -1 if it does not shrink.',
      'Rates are in records per second, and null until the group has been sampled twice.',
    ].join(' '),
    { group: name },
    async ({ group }, routes) => {
      const answer = await routes.get<Group>(path`/_api/groups/${group}`);
      const { members, memberCount, partitions, partitionCount, unknownLagCount } = answer;
      return {
        answer,
        gaps: [
          unknownLagCount > 0 && `totalLag leaves out ${unknownLagCount} partitions without a commit or a leader.`,
          members.length < memberCount && `These are ${members.length} of ${memberCount} members.`,
          partitions.length < partitionCount &&
            `These are the ${partitions.length} of ${partitionCount} partitions with the largest lag.`,
        ],
      };
    },
  ),
];
