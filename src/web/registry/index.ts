export { DirectRegistry } from './direct-registry.ts';
export { registryModule } from './http/registry-module.ts';
export { SchemaStore } from './schema-store.ts';
export { versionsIn, versionsWith } from './state/contexts.ts';
export type { SchemaState } from './state/schema-state.ts';
