import type { Finding } from './finding.ts';

export const groupFindings: readonly Finding[] = [];
