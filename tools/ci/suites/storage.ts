import { suite } from '../check.ts';
import { S3, STORAGE, STORE, src } from './shared.ts';

export const storage = suite('storage', 'records on disks and in object stores', [
  {
    name: 'crash',
    shows: 'a server that is killed under load',
    when: [...STORAGE, 'compat/storage/crash.ts'],
    isRequired: true,
    seconds: 300,
    needs: ['go'],
    commands: ['node compat/run.ts storage/crash --kills 50 --seed $SEED'],
  },
  {
    name: 'object-store',
    shows: 'tiering and backups with a real S3 server',
    when: [
      ...STORE,
      ...src('backup'),
      'compat/storage/tiered',
      'compat/storage/object-store',
      'compat/storage/backup.ts',
    ],
    seconds: 200,
    needs: S3,
    commands: [
      'node compat/run.ts storage/object-store',
      'node compat/run.ts storage/tiered --megabytes 200 --seed $SEED',
      'node compat/run.ts storage/backup',
      'node compat/run.ts storage/object-store-costs 64 8',
    ],
  },
]);
