export { keyRecords as default } from './key-records.ts';
