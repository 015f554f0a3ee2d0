import { SEED_BUDGETS } from '../../../tools/ci/seed-budgets.ts';
import { clusterFindings } from './cluster-findings.ts';
import type { Finding } from './finding.ts';
import { groupFindings } from './group-findings.ts';
import { restoreFindings } from './restore-findings.ts';

export const findings: readonly Finding[] = [...groupFindings, ...clusterFindings, ...restoreFindings];

/** The number of seeds within which the defect must be found. */
export function budgetOf({ layer, isCritical }: Finding): number {
  return SEED_BUDGETS[layer][isCritical ? 'always' : 'all'];
}
