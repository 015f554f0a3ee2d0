export { sqlModule } from './module.ts';
