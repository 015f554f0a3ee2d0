import { configureRoutes, type MakeWebModule } from '../api/index.ts';
import { catalogRoutes } from './catalog-routes.ts';
import { WriterSupervisor } from './supervisor.ts';
import { tableRoutes } from './table-routes.ts';
import { TableStore } from './table-store.ts';

/** Topics as Iceberg tables: their writer, and a REST catalog for readers. */
export const icebergModule: MakeWebModule = (host) => {
  const [store, supervisor] = [new TableStore(host), new WriterSupervisor(host)];
  return {
    async routes(app) {
      tableRoutes(app, store);
      await app.register(async (scope) => {
        // The catalog only reads, and Iceberg lets a server ignore paging and the like.
        configureRoutes(scope, { ignoresUnknown: true });
        catalogRoutes(scope, store);
      });
    },
    isBusy: () => supervisor.isBusy,
    close: async () => void (await Promise.all([supervisor.close(), store.close()])),
  };
};
