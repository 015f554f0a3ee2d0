import type { MakeWebModule } from '../api/index.ts';
import { clientRoutes } from './clients/routes.ts';
import { LagHistory } from './groups/lag-history.ts';
import { LagSampler } from './groups/lag-sampler.ts';
import { GroupList } from './groups/list-groups.ts';
import { groupRoutes } from './groups/routes.ts';
import { picturesOf } from './picture/index.ts';
import { transactionRoutes } from './transactions/routes.ts';

/** Groups, transactions and clients: what the console shows of them, and their changes. */
export const groupsModule: MakeWebModule = (services) => {
  const history = new LagHistory();
  const sampler = new LagSampler(services, history);
  const list = new GroupList(services.kafka, picturesOf(services));
  return {
    routes(app) {
      groupRoutes(app, { services, list, history, sampler });
      transactionRoutes(app, services);
      clientRoutes(app, services, list);
    },
    isBusy: () => sampler.isFollowing,
    close: () => sampler.stop(),
  };
};
