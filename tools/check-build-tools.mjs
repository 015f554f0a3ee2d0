// Run before packing. Without these tools the build does nothing, and the package would have an old server or none.
import { existsSync } from 'node:fs';

const isInstalled = (name) => existsSync(new URL(`../node_modules/${name}/package.json`, import.meta.url));
const missing = ['esbuild', 'typescript-native'].filter((name) => !isInstalled(name));
if (missing.length > 0) {
  process.stderr.write(`The package cannot be built without ${missing.join(' and ')}. Run npm ci first.\n`);
  process.exit(1);
}
