import { suite } from '../check.ts';
import { CLIENTS, S3 } from './shared.ts';

export const deployment = suite('deployment', 'release artifacts, platforms and monitoring', [
  {
    name: 'image',
    shows: 'the container image and the Helm chart',
    needs: [...CLIENTS, 'kubernetes'],
    commands: ['bash .ci/checks/image.sh'],
  },
  {
    name: 'kubernetes',
    shows: 'the chart on a real Kubernetes',
    needs: ['debian', 'python', 'kubernetes', 'kubelet'],
    commands: ['node compat/run.ts deployment/kubernetes'],
  },
  {
    name: 'test-mode',
    shows: 'the test mode in four languages',
    needs: CLIENTS,
    commands: ['node compat/run.ts deployment/test-mode'],
  },
  {
    name: 'installations',
    shows: 'npm, pnpm and Yarn',
    commands: ['node compat/run.ts deployment/installations'],
  },
  ...['windows', 'arm64', 'musl'].map((name) => ({
    name,
    shows: `the packages on ${name}`,
    needs: ['debian', name],
    commands: [`node compat/run.ts deployment/platforms ${name}`],
  })),
  {
    name: 'dashboards',
    shows: "the queries of Grafana's dashboards",
    needs: S3,
    commands: ['node compat/run.ts deployment/dashboards'],
  },
  {
    name: 'troubles',
    shows: 'doctor, the console and alerts name each trouble',
    lane: 'alone',
    needs: S3,
    commands: ['node compat/run.ts deployment/troubles'],
  },
]);
