export { type KeyResult, lookUpKey } from './key-look-up.ts';
