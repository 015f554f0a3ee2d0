import type { MakeWebModule } from '../api/index.ts';
import { clientRoutes } from './clients/routes.ts';
import { groupRoutes } from './groups/routes.ts';
import { transactionRoutes } from './transactions/routes.ts';

/** Console routes that show and change groups, transactions and clients. */
export const groupsModule: MakeWebModule = () => ({
  routes(app) {
    groupRoutes(app);
    transactionRoutes(app);
    clientRoutes(app);
  },
});
