import type { MakeWebModule } from '../api/index.ts';
import { nodeChangeRoutes } from './nodes/change-routes.ts';
import { nodeRoutes } from './nodes/routes.ts';
import { settingRoutes } from './settings/routes.ts';
import { topicChangeRoutes } from './topics/change-routes.ts';
import { topicRoutes } from './topics/routes.ts';

/** Console routes that show and change topics, nodes and settings. */
export const topicsModule: MakeWebModule = () => ({
  routes(app) {
    topicRoutes(app);
    topicChangeRoutes(app);
    nodeRoutes(app);
    nodeChangeRoutes(app);
    settingRoutes(app);
  },
});
