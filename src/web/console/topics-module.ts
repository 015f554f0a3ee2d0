import type { MakeWebModule } from '../api/index.ts';
import { nodeChangeRoutes } from './nodes/change-routes.ts';
import { Operations } from './nodes/operations.ts';
import { nodeRoutes } from './nodes/routes.ts';
import { picturesOf } from './picture/index.ts';
import { settingRoutes } from './settings/routes.ts';
import { topicChangeRoutes } from './topics/change-routes.ts';
import { topicRoutes } from './topics/routes.ts';

/** Topics, nodes and settings: what the console shows of them, and their changes. */
export const topicsModule: MakeWebModule = (services) => {
  // Lists show at once what has moved.
  const operations = new Operations(
    () =>
      void picturesOf(services)
        .renew()
        .catch(() => {}),
  );
  return {
    routes(app) {
      topicRoutes(app, services);
      topicChangeRoutes(app, services);
      nodeRoutes(app, services);
      nodeChangeRoutes(app, services, operations);
      settingRoutes(app, services);
    },
    isBusy: () => operations.isBusy,
    close: () => operations.close(),
  };
};
