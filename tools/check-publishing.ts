// Fails unless the owner has entered all names in publishing.json. `npm publish` in a checkout runs it with --checkout.
import { requireAllNames } from './release/names.ts';

requireAllNames();
if (process.argv.includes('--checkout')) {
  console.error(
    'Only the built package has the names of publishing.json: run npm run release -- --only npm, then npm publish FILE',
  );
  process.exit(1);
}
