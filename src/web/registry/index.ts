export { registryModule } from './http/registry-module.ts';
export { SchemaRegistry } from './schema-registry.ts';
