import { memoryPlan } from '../../config/index.ts';
import type { MakeWebModule } from '../api/index.ts';
import { sharedReadPool } from '../read/index.ts';
import { sharedStore } from '../store/index.ts';
import { sharedVectors, VectorEngine } from '../vectors/index.ts';
import { bulkRoutes } from './bulk/bulk-routes.ts';
import { catalogueRoutes } from './catalogue-routes.ts';
import { documentRoutes } from './document-routes.ts';
import { speakElastic } from './elastic.ts';
import { fieldRoutes } from './field-routes.ts';
import { healthRoutes } from './health-routes.ts';
import { metricsRoute } from './metrics-route.ts';
import { pointInTimeRoutes } from './point-in-time-routes.ts';
import { refusedRoutes } from './refused-routes.ts';
import { scrollRoutes } from './scroll-routes.ts';
import { searchRoutes } from './search-routes.ts';
import { setupRoutes } from './setup/setup-routes.ts';
import { vectorRoutes } from './vector-routes.ts';

/** Full-text search over topics, with the interface of Elasticsearch. */
export const searchModule: MakeWebModule = (host) => {
  const store = host.shared.get(sharedStore);
  const vectors = host.shared.get(sharedVectors);
  const engine = new VectorEngine(host.shared.get(sharedReadPool), memoryPlan(host.config).scale);
  return {
    async routes(app) {
      speakElastic(app, host);
      searchRoutes(app, engine);
      scrollRoutes(app, engine);
      pointInTimeRoutes(app);
      documentRoutes(app, engine);
      vectorRoutes(app, engine);
      metricsRoute(app, engine, store, vectors);
      fieldRoutes(app, engine);
      healthRoutes(app);
      setupRoutes(app);
      await app.register(bulkRoutes);
      refusedRoutes(app);
      catalogueRoutes(app, (topic) => store.statusOf(topic));
    },
    isBusy: () => store.isBusy || vectors.isBusy,
  };
};
