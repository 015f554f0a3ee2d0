import { suite } from '../check.ts';
import { CLIENTS } from './shared.ts';

export const protocol = suite('protocol', "Kafka's protocol, with real clients and beside Apache Kafka", [
  {
    name: 'some-clients',
    shows: 'one real client for each check, and raw requests with recorded answers',
    when: 'always',
    needs: CLIENTS,
    commands: [
      'node compat/run.ts protocol/clients --jobs 3 --sample --skip java-tools,java-connect',
      'node compat/run.ts protocol/raw-requests',
    ],
  },
  {
    name: 'ports',
    shows: 'what a stranger can reach, compared with --check',
    needs: ['debian'],
    commands: ['node compat/run.ts protocol/ports'],
  },
  {
    name: 'clients',
    shows: "all real clients, Kafka's tools and Kafka Connect",
    needs: CLIENTS,
    commands: ['node compat/run.ts protocol/clients --jobs 3'],
  },
  {
    name: 'hostile',
    shows: 'damaged requests and floods',
    needs: ['go'],
    commands: [
      'node compat/run.ts protocol/hostile --seed $SEED',
      'node tools/fuzz-protocol.ts --seed $SEED --mutations 200000',
    ],
  },
  {
    name: 'differential',
    shows: 'generated requests, compared with Apache Kafka',
    needs: ['java', 'newest-kafka'],
    // The seeds are fixed, because new ones also find rare differences that no change has caused.
    commands: ['node compat/run.ts protocol/differential'],
  },
  {
    name: 'client-pipeline',
    shows: 'a dictionary through three clients, with kills',
    needs: [...CLIENTS, 'corpus'],
    commands: ['node compat/run.ts protocol/client-pipeline'],
  },
  {
    name: 'security',
    shows: 'TLS, logins and delegation tokens',
    needs: CLIENTS,
    commands: [
      'node compat/run.ts protocol/access',
      'node compat/run.ts protocol/logins',
      'node compat/run.ts protocol/delegation-tokens',
    ],
  },
]);
