import type { MakeWebModule } from '../api/index.ts';
import { aclRoutes } from './access/acl-routes.ts';
import { aclToolRoutes } from './access/acl-tools.ts';
import { quotaRoutes } from './access/quota-routes.ts';
import { userRoutes } from './access/user-routes.ts';

/** Console routes that show and change users, ACLs and quotas. */
export const accessModule: MakeWebModule = () => ({
  routes(app) {
    userRoutes(app);
    aclRoutes(app);
    aclToolRoutes(app);
    quotaRoutes(app);
  },
});
