import type { MakeWebModule } from '../api/index.ts';
import { linkRoutes } from './links/routes.ts';

/** Console routes that show and change links. */
export const linksModule: MakeWebModule = () => ({
  routes: linkRoutes,
});
