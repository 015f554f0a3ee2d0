// The collector of a search for vectors, which have files of their own.
import type { MakeCollector } from '../read/index.ts';
import { forgetCodes } from './stored-nearest.ts';
import { type NearestTask, type TopicNearest, topicNearest } from './topic-nearest.ts';

const TIDY_MS = 30_000;

setInterval(() => forgetCodes(), TIDY_MS).unref();

const makeCollector: MakeCollector<NearestTask, TopicNearest> = (task, { decoder }) => {
  let found: TopicNearest;
  return {
    async finish(log) {
      found = await topicNearest({ ...log.read, ...task }, log, decoder);
    },
    result: () => found,
  };
};

export default makeCollector;
