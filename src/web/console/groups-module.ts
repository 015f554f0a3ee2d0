import type { MakeWebModule } from '../api/index.ts';
import { clientRoutes } from './clients/routes.ts';
import { groupRoutes } from './groups/routes.ts';
import { transactionRoutes } from './transactions/routes.ts';

/** Groups, transactions and clients: what the console shows of them, and their changes. */
export const groupsModule: MakeWebModule = () => ({
  routes(app) {
    groupRoutes(app);
    transactionRoutes(app);
    clientRoutes(app);
  },
});
