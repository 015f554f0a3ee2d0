import { expect } from '../../../test/support/system/expect.ts';
import { runProgram } from '../../../test/support/system/tools.ts';
import { allClients } from '../../clients/checks.ts';
import type { Scenario } from './scenario.ts';

const CHECK = 'schema-validation';

export const schemas: Readonly<Record<string, Scenario>> = {
  [CHECK]: {
    shows: 'Confluent’s serializers register schemas on one node, and the leaders on all three validate their records',
    run: async (stage) => {
      const cluster = await stage.cluster({
        settings: { cores: '2', 'transaction.state.log.num.partitions': '3', 'offsets.topic.num.partitions': '3' },
      });
      const environment = {
        COMPAT_BOOTSTRAP: cluster.bootstrap,
        COMPAT_REPLICATION: '3',
        PYTHONDONTWRITEBYTECODE: '1',
      };
      for (const { name, command, folder } of allClients.filter(({ checks }) => checks.includes(CHECK))) {
        const [program = '', ...parameters] = command;
        const { code, output } = await runProgram(program, [...parameters, CHECK], {
          environment,
          folder,
          timeoutMs: 120_000,
        });
        expect(code === 0, `${name} ended with ${code}:\n${output.split('\n').slice(-25).join('\n')}`);
      }
    },
  },
};
