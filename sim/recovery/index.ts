export { makeRecoveryPlan, runRecovery } from './recovery-run.ts';
