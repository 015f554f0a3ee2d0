import type { MakeWebModule } from '../api/index.ts';
import { SearchEngine } from './engine/engine.ts';
import { SearchIndexes } from './index/search-indexes.ts';
import { catalogueRoutes } from './routes/catalogue-routes.ts';
import { documentRoutes } from './routes/document-routes.ts';
import { speakElastic } from './routes/elastic.ts';
import { metricsRoute } from './routes/metrics-route.ts';
import { searchRoutes } from './routes/search-routes.ts';

/** Full-text search over topics, with the interface of Elasticsearch. */
export const searchModule: MakeWebModule = (services) => {
  const indexes = new SearchIndexes(services);
  const engine = new SearchEngine(services, indexes);
  return {
    routes(app) {
      speakElastic(app, services);
      searchRoutes(app, engine);
      documentRoutes(app, engine, services);
      metricsRoute(app, engine, indexes);
      catalogueRoutes(app, engine, services, (topic) => indexes.statusOf(topic));
    },
    isBusy: () => indexes.isBusy,
    async close() {
      await indexes.close();
      await engine.close();
    },
  };
};
