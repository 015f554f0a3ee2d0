export { refuseUnknownElasticRoute } from './refused-routes.ts';
export { searchModule } from './search-module.ts';
