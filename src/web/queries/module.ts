import type { MakeWebModule } from '../api/index.ts';
import { followRoutes } from './following/routes.ts';
import { queryRoutes } from './routes.ts';
import { Runner } from './running/runner.ts';

/** Saved queries with their schedules and alerts, and following a search. See docs/internals/saved-queries.md. */
export const queriesModule: MakeWebModule = (host, actAs) => {
  const runner = new Runner(host, actAs);
  return {
    routes(app) {
      queryRoutes(app);
      followRoutes(app);
    },
    isBusy: () => runner.isBusy,
    close: () => runner.close(),
  };
};
