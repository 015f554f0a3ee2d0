import type { MakeWebModule } from '../api/index.ts';
import { createContext } from './context.ts';
import { exportRoutes } from './routes/export.ts';
import { keyRoutes } from './routes/keys.ts';
import { produceRoutes } from './routes/produce.ts';
import { recordRoutes } from './routes/records.ts';
import { redriveRoutes } from './routes/redrive.ts';
import { searchRoutes } from './routes/search.ts';
import { tailRoutes } from './routes/tail.ts';

/** Reads, follows, searches and sends the records of topics. */
export const messagesModule: MakeWebModule = (host) => {
  const context = createContext(host);
  return {
    async routes(app) {
      recordRoutes(app, context);
      keyRoutes(app, context);
      searchRoutes(app, context);
      exportRoutes(app, context);
      tailRoutes(app, context);
      await produceRoutes(app, context);
      redriveRoutes(app);
    },
  };
};
