import type { MakeWebModule } from '../api/index.ts';
import {
  accessModule,
  auditModule,
  connectModule,
  groupsModule,
  linksModule,
  overviewModule,
  topicsModule,
} from '../console/index.ts';
import { searchModule } from '../elastic/index.ts';
import { icebergModule } from '../iceberg/index.ts';
import { otlpModule } from '../ingest/index.ts';
import { mcpModule } from '../mcp/index.ts';
import { messagesModule } from '../messages/index.ts';
import { queriesModule } from '../queries/index.ts';
import { registryModule } from '../registry/index.ts';
import { sqlModule } from '../sql/index.ts';

/** The parts of the web process. */
export const modules: readonly MakeWebModule[] = [
  accessModule,
  auditModule,
  connectModule,
  groupsModule,
  icebergModule,
  linksModule,
  mcpModule,
  messagesModule,
  otlpModule,
  overviewModule,
  queriesModule,
  registryModule,
  searchModule,
  sqlModule,
  topicsModule,
];
