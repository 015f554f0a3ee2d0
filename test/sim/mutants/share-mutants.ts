import { Deliveries } from '../../../src/broker/share/state/deliveries.ts';
import { StateWriter } from '../../../src/broker/share/state-writer.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { type ClusterMutant, patch } from './cluster-mutant.ts';

const hasShareConsumers: ClusterMutant['needs'] = ({ load }) => (load.shareConsumers ?? 0) > 0;

export const shareMutants: readonly ClusterMutant[] = [
  {
    name: 'answer share consumers before their acknowledgements are stored',
    bug: 'after a change of the leader, accepted records are delivered and accepted again',
    seedsMax: 60,
    needs: hasShareConsumers,
    sabotage: () =>
      patch(StateWriter.prototype, 'stored', ({ value: stored }) => ({
        value(this: StateWriter) {
          void stored.call(this);
          return Promise.resolve({ errorCode: ErrorCode.NONE, errorMessage: null });
        },
      })),
  },
  {
    name: 'store the end of the delivered records as their start',
    bug: 'after a change of the leader, a share group skips records that nobody has accepted',
    seedsMax: 60,
    needs: hasShareConsumers,
    sabotage: () =>
      patch(Deliveries.prototype, 'takeChange', ({ value: takeChange }) => ({
        value(this: Deliveries) {
          const change = takeChange.call(this);
          return change && { ...change, startOffset: this.endOffset };
        },
      })),
  },
  {
    name: 'forget retry delays when the state is loaded',
    bug: 'after a change of the leader, a released record is delivered again at once',
    seedsMax: 150,
    needs: ({ load }) => (load.shareConsumers ?? 0) > 0 && load.shareBackoffMs === 1000,
    sabotage: () => patch(Deliveries.prototype, 'delay', () => ({ value: () => undefined })),
  },
];
