import { spawnSync } from 'node:child_process';

/**
 * Runs this program again with the flag --inside, and with a network, mounts and processes of its own. Returns its exit
 * code. All its processes end with it.
 */
export function restartInNamespaces(): number {
  const user = process.getuid!() === 0 ? [] : ['--map-root-user'];
  const namespaces = [...user, '--net', '--mount', '--pid', '--fork', '--mount-proc', '--kill-child'];
  const command = [process.execPath, ...process.argv.slice(1), '--inside'];
  return spawnSync('unshare', [...namespaces, ...command], { stdio: 'inherit' }).status ?? 1;
}
