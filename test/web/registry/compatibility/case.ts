/**
 * An evolution of a schema: [what changes, before, after, backward, forward]. Backward: the schema after it reads data of the one
 * before. Forward: the other way round. A verdict is `true`, or the name of the problem.
 */
export type Case = readonly [
  title: string,
  before: unknown,
  after: unknown,
  backward: true | string,
  forward: true | string,
];
