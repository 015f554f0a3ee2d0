import type { MakeWebModule } from '../api/index.ts';
import { overviewRoutes } from './overview/routes.ts';

/** The state of the cluster at a glance. */
export const overviewModule: MakeWebModule = () => ({
  routes: overviewRoutes,
});
