import type { Finding } from './finding.ts';

export const clusterFindings: readonly Finding[] = [];
