import { z } from 'zod';
import type { Routes } from '../routes.ts';

interface ToolResult {
  readonly answer: object;
  /** What the answer lacks, in sentences; false for a condition that does not apply. */
  readonly gaps?: readonly (string | false)[];
}

export interface Tool {
  readonly name: string;
  readonly description: string;
  readonly input: z.ZodObject;
  run(input: never, routes: Routes): Promise<ToolResult>;
}

/** Unknown arguments are refused. The routes check the upper limits. */
export function tool<Shape extends z.ZodRawShape>(
  name: string,
  description: string,
  shape: Shape,
  run: (input: z.output<z.ZodObject<Shape, z.core.$strict>>, routes: Routes) => Promise<ToolResult>,
): Tool {
  return { name, description, input: z.strictObject(shape), run };
}

export const name = z.string().min(1);

export const queryInput = name.describe(
  'All parts must match. Examples: status:failed amount > 100, id == 7, "card refused", refund*, timestamp > now-1h',
);

export const listInput = {
  filter: z.string().optional().describe('Words that the name must contain'),
  offset: z.int().min(0).default(0).describe('Entries to skip'),
  limit: z.int().min(1).default(50).describe('Entries to return, at most 1000'),
};

export interface ListAnswer {
  readonly total: number;
  readonly offset: number;
}

export function listGap({ total, offset }: ListAnswer, { length }: readonly unknown[]): string | false {
  const end = offset + length;
  return end < total && `These are entries ${offset + 1} to ${end} of ${total}. Continue with offset=${end}.`;
}
