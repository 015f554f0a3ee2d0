import { memoryPlan } from '../../config/index.ts';
import type { MakeWebModule } from '../api/index.ts';
import { sharedStore } from '../store/index.ts';
import { SearchEngine } from './engine/engine.ts';
import { sharedLookUps } from './index/look-ups.ts';
import { bulkRoutes } from './routes/bulk/bulk-routes.ts';
import { catalogueRoutes } from './routes/catalogue-routes.ts';
import { documentRoutes } from './routes/document-routes.ts';
import { speakElastic } from './routes/elastic.ts';
import { fieldRoutes } from './routes/field-routes.ts';
import { healthRoutes } from './routes/health-routes.ts';
import { metricsRoute } from './routes/metrics-route.ts';
import { pointInTimeRoutes } from './routes/point-in-time-routes.ts';
import { refusedRoutes } from './routes/refused-routes.ts';
import { scrollRoutes } from './routes/scroll-routes.ts';
import { searchRoutes } from './routes/search-routes.ts';
import { setupRoutes } from './routes/setup/setup-routes.ts';
import { vectorRoutes } from './routes/vector-routes.ts';
import { sharedVectors } from './vectors/vector-store.ts';

/** Full-text search over topics, with the interface of Elasticsearch. */
export const searchModule: MakeWebModule = (host) => {
  const store = host.shared.get(sharedStore);
  const vectors = host.shared.get(sharedVectors);
  const engine = new SearchEngine(host.shared.get(sharedLookUps), memoryPlan(host.config).scale);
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
