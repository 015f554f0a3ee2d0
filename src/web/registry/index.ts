export { registryModule } from './http/registry-module.ts';
export { SchemaStore } from './schema-store.ts';
