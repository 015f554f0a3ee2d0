import type { Command } from 'commander';
import { examineCluster, type Problem } from '../../../diagnosis/index.ts';
import type { GlobalOptions } from '../../connection/session.ts';
import { withKafka } from '../../connection/with-kafka.ts';
import { CommandError } from '../../failure.ts';
import { note, printJson, printLine } from '../../output/output.ts';

const SIGNS = { bad: 'PROBLEM', warn: 'WARNING' };

const HELP = `
Checks nodes, partitions, disks, links, tables and groups, as the console's overview does. Needs Describe on the cluster.
Exits with 1 if there is a finding. A check that cannot run counts as a finding.

The archive has no secrets and no records, but it names hosts, topics and groups: look at it before you share it.`;

interface DoctorOptions extends GlobalOptions {
  readonly bundle?: string | true;
}

/** `chronik doctor` */
export function addDoctorCommand(program: Command): void {
  program
    .command('doctor')
    .description('check whether the cluster is healthy, and say what to do next')
    .option('--bundle [file]', 'also write an archive for a bug report; by default chronik-doctor-TIME.tar.gz')
    .addHelpText('after', HELP)
    .action((_: unknown, command: Command) => doctor(command.optsWithGlobals()));
}

async function doctor(options: DoctorOptions): Promise<void> {
  const count = await withKafka(options, async (client) => {
    const examination = await examineCluster(client);
    const { findings } = examination;
    if (options.output === 'json') printJson({ healthy: findings.length === 0, findings });
    else printFindings(findings);
    if (options.bundle !== undefined) {
      const time = new Date().toISOString().replaceAll(/[-:]|\.\d+/g, '');
      const file = options.bundle === true ? `chronik-doctor-${time}.tar.gz` : options.bundle;
      await (await import('./bundle.ts')).writeBundle(file, client, examination);
      note(`wrote ${file}; it names hosts, topics and groups, but has no secrets or records`);
    }
    return findings.length;
  });
  if (count > 0) throw new CommandError(`the cluster needs attention: ${count} finding${count === 1 ? '' : 's'}`);
}

function printFindings(findings: readonly Problem[]): void {
  if (findings.length === 0) printLine('The cluster is healthy.');
  for (const { tone, text, advice, command } of findings) {
    printLine(`${SIGNS[tone]}: ${text}`);
    printLine(`  ${advice}`);
    if (command !== undefined) printLine(`  Next: ${command}`);
  }
}
