import { forgetCodes } from './stored-nearest.ts';

export { topicNearest as default } from './topic-nearest.ts';

const TIDY_MS = 30_000;

setInterval(() => forgetCodes(), TIDY_MS).unref();
