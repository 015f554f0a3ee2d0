import { suite } from '../check.ts';
import { CLIENTS, S3 } from './shared.ts';

export const storage = suite('storage', 'records on disks and in object stores', [
  {
    name: 'short-crash',
    shows: 'a server that is killed 15 times under load',
    when: 'always',
    needs: ['go'],
    commands: ['node compat/run.ts storage/crash --kills 15 --seed $SEED'],
  },
  {
    name: 'crash',
    shows: 'the same with 50 other kills, and the other size of memory',
    needs: ['go'],
    commands: ['node compat/run.ts storage/crash --kills 50 --seed $((SEED + 1))'],
  },
  {
    name: 'object-store',
    shows: 'tiering and backups with a real S3 server',
    needs: S3,
    commands: [
      'node compat/run.ts storage/object-store',
      'node compat/run.ts storage/tiered --megabytes 200 --seed $SEED',
      'node compat/run.ts storage/backup',
      'node compat/run.ts storage/object-store-costs 64 8',
    ],
  },
  {
    name: 'stored-index',
    shows: 'searches in the object store, while nodes and the S3 server are killed during uploads and merges',
    needs: ['s3'],
    commands: ['node compat/run.ts storage/stored-index --seed $SEED', 'node compat/run.ts storage/stored-search'],
  },
  {
    name: 'azure',
    shows: 'tiering, backups and disaster recovery with an emulator of Azure Blob Storage',
    needs: [...CLIENTS, 'azurite'],
    commands: [
      'node compat/run.ts storage/azure',
      'node compat/run.ts storage/tiered --store azure --megabytes 200 --seed $SEED',
      'node compat/run.ts storage/backup --store azure',
      'node compat/run.ts storage/stored-search --store azure',
    ],
  },
]);
