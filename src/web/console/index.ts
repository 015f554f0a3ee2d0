export { accessModule } from './access-module.ts';
export { auditModule } from './audit-module.ts';
export { connectModule } from './connect-module.ts';
export { groupsModule } from './groups-module.ts';
export { linksModule } from './links-module.ts';
export { overviewModule } from './overview-module.ts';
export { chronikCommand } from './preview.ts';
export { topicsModule } from './topics-module.ts';
