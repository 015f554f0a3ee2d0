import { suite } from '../check.ts';
import { CLIENTS, KAFKA, SECURITY, src } from './shared.ts';

export const protocol = suite('protocol', "Kafka's protocol, with real clients and beside Apache Kafka", [
  {
    name: 'clients',
    shows: 'real clients, and raw requests with recorded answers',
    when: 'always',
    seconds: 400,
    needs: CLIENTS,
    commands: ['node compat/run.ts protocol/clients --jobs 3', 'node compat/run.ts protocol/raw-requests'],
  },
  {
    name: 'hostile',
    shows: 'damaged requests and floods',
    when: [...KAFKA, 'compat/protocol/hostile.ts'],
    seconds: 60,
    needs: ['go'],
    commands: [
      'node compat/run.ts protocol/hostile --seed $SEED',
      'node tools/fuzz-protocol.ts --seed $SEED --mutations 200000',
    ],
  },
  {
    name: 'differential',
    shows: 'generated requests, compared with Apache Kafka',
    when: [
      ...KAFKA,
      ...SECURITY,
      ...src('metadata', 'replication/append', 'log/state'),
      'compat/protocol/differential',
    ],
    seconds: 120,
    needs: ['java', 'newest-kafka'],
    // The seeds are fixed, because new ones also find rare differences that no change has caused.
    commands: ['node compat/run.ts protocol/differential'],
  },
  {
    name: 'client-pipeline',
    shows: 'a dictionary through three clients, with kills',
    when: [...KAFKA, ...src('log'), 'compat/protocol/client-pipeline.ts'],
    seconds: 60,
    needs: [...CLIENTS, 'corpus'],
    commands: ['node compat/run.ts protocol/client-pipeline'],
  },
  {
    name: 'security',
    shows: 'TLS, logins and delegation tokens',
    when: [...SECURITY, 'compat/protocol/access', 'compat/protocol/logins.ts', 'compat/protocol/delegation-tokens.ts'],
    seconds: 150,
    needs: CLIENTS,
    commands: [
      'node compat/run.ts protocol/access',
      'node compat/run.ts protocol/logins',
      'node compat/run.ts protocol/delegation-tokens',
    ],
  },
]);
