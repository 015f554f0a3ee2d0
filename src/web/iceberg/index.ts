export { icebergModule } from './module.ts';
