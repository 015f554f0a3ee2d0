export { makeRestorePlan, type RestorePlan, restoreSimplifications } from './restore-plan.ts';
export { runRestores } from './restore-run.ts';
