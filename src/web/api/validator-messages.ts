// Start parameters that the node passes to its schema validation thread.
import type { CheckSchemas } from '../../api/index.ts';
import type { NodeQuestions } from './services.ts';

export interface ValidatorStart {
  readonly nodeId: number;
  /** The setting kafkastore.topic. */
  readonly topic: string;
}

export interface ValidatorMethods {
  readonly check: CheckSchemas;
}

export interface ValidatorHost {
  readonly relay: (request: NodeQuestions['relay']['parameter']) => Promise<string>;
}
