import type { Finding } from './finding.ts';

export const restoreFindings: readonly Finding[] = [];
