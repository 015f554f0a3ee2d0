import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/**
 * Builds the image, and starts `program` again in namespaces of its own, where it calls `use` with the folder of the image. That folder is
 * the program's argument; without one it is temporary. No process outlives the namespaces.
 */
export function withImage(program: string, use: (work: string) => void): void {
  const [kept, stage] = process.argv.slice(2);
  if (stage === 'inside') {
    use(kept!);
    return;
  }
  const work = kept ?? mkdtempSync(join(tmpdir(), 'chronik-image-'));
  try {
    mkdirSync(work, { recursive: true });
    if (!existsSync(join(work, 'root')))
      execFileSync('bash', [join(import.meta.dirname, 'build.sh'), work], { stdio: 'inherit' });
    rmSync(join(work, 'volumes'), { recursive: true, force: true });
    writeFileSync(join(work, 'root/etc/hosts'), '');
    const namespaces = ['--net', '--mount', '--pid', '--fork', '--mount-proc', '--kill-child'];
    const inside = spawnSync('unshare', [...namespaces, process.execPath, program, work, 'inside'], {
      stdio: 'inherit',
    });
    process.exitCode = inside.status ?? 1;
  } finally {
    if (kept === undefined) rmSync(work, { recursive: true, force: true });
  }
}
