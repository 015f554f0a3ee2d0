import { z } from 'zod';
import { path, type Routes } from '../routes.ts';
import { type ListAnswer, listGap, listInput, name, tool } from './tool.ts';

const PARTS = ['partitions', 'groups', 'settings'] as const;
const RECORDS_NOTE =
  '"records" counts offsets, also those of transaction markers and of aborted or compacted records. For exact counts use sql.';

export const topicTools = [
  tool(
    'list_topics',
    `List topics with partitions, records, size, traffic, retention and the largest lag. A figure is null if it is unknown, or if the user may not see it. ${RECORDS_NOTE}`,
    {
      ...listInput,
      sort: z.enum(['name', '-records', '-sizeBytes', '-messagesPerSecond', '-lagMax']).default('name'),
      internal: z.boolean().default(false).describe('Include internal topics'),
      problems: z.boolean().default(false).describe('Only topics that lack a leader or a replica'),
    },
    async (input, routes) => {
      const answer = await routes.get<ListAnswer & { readonly topics: readonly Summary[] }>('/_api/topics', input);
      return { answer, gaps: [listGap(answer, answer.topics), figuresGap(answer.topics)] };
    },
  ),
  tool(
    'describe_topic',
    `Describe a topic: its partitions with offsets and replicas, the groups that read it with their lag, and its settings. ${RECORDS_NOTE}`,
    { topic: name, include: z.array(z.enum(PARTS)).default([...PARTS]) },
    async ({ topic, include }, routes) => {
      const summary = await routes.get<Summary>(path`/_api/topics/${topic}`);
      const answer: Record<string, unknown> = { summary };
      const gaps = [figuresGap([summary])];
      for (const part of new Set(include)) {
        try {
          answer[part] = await readPart(routes, topic, part);
        } catch (error) {
          gaps.push(`The ${part} are missing: ${(error as Error).message}`);
        }
      }
      return { answer, gaps };
    },
  ),
];

interface Summary {
  readonly incomplete: readonly string[];
}

/** A size is also unknown to a user without Describe on the cluster, so it does not count alone. */
function figuresGap(topics: readonly Summary[]): string | false {
  return (
    topics.some(({ incomplete }) => incomplete.some((figure) => figure !== 'sizeBytes')) &&
    'Nodes or leaders do not answer. The figures that a topic names in "incomplete" are lower bounds, or null, and its groups may be missing.'
  );
}

interface Setting {
  readonly name: string;
  readonly value: string | null;
}

async function readPart(routes: Routes, topic: string, part: (typeof PARTS)[number]): Promise<unknown> {
  if (part === 'settings') {
    const { settings } = await routes.get<{ settings: Setting[] }>('/_api/settings', { type: 'topic', name: topic });
    return Object.fromEntries(settings.map((setting) => [setting.name, setting.value]));
  }
  const address = path`/_api/topics/${topic}/${part === 'groups' ? 'consumers' : part}`;
  return (await routes.get<Record<string, unknown>>(address))[part];
}
