import type { ClusterHistory } from '../client/history.ts';
import { INVOICES, ORDERS } from '../client/topic-names.ts';
import { ChainMember } from '../client/transactions/chain-member.ts';
import { CommittedReader } from '../client/transactions/committed-reader.ts';
import type { TransactionTerms } from '../client/transactions/transaction-session.ts';
import { TransactionalProducer } from '../client/transactions/transactional-producer.ts';
import type { SeededRandom } from '../world/random.ts';
import type { MakeActor } from './actor.ts';
import type { ClusterPlan, TransactionLoad } from './cluster-plan.ts';

const CHAIN_GROUP = 'billing';

/** The clients of a run that use transactions, by name. */
export function makeTransactionalClients(plan: ClusterPlan, history: ClusterHistory): [string, MakeActor][] {
  const { sessionTimeoutMs, transactions } = plan.load;
  if (transactions === undefined) return [];
  if (transactions.isCompacted === true)
    history.ledger.compaction = transactions.chain > 0 ? 'own keys' : 'shared keys';
  const clients: [string, MakeActor][] = [];
  for (let number = 1; number <= transactions.producers; number++) {
    const id = transactions.sharedId ? 'orders' : `orders ${number}`;
    clients.push([
      `transactional producer ${number}`,
      (client, random) =>
        new TransactionalProducer(client, history, random, {
          ...termsOf(transactions, id, random),
          abortPermille: random.pick([0, 100, 500]),
          deathPermille: random.pick([0, 50]),
          batchesMax: random.pick([1, 4, 8]),
          thinkMs: transactions.thinkMs,
        }),
    ]);
  }
  for (let number = 1; number <= transactions.chain; number++) {
    clients.push([
      `chain ${number}`,
      (client, random) => {
        const member = {
          group: CHAIN_GROUP,
          sessionTimeoutMs,
          pollMs: random.pick([20, 100]),
          stallPermille: transactions.stallPermille ?? random.pick([0, 10]),
        };
        return new ChainMember(client, history, random, member, termsOf(transactions, `billing ${number}`, random));
      },
    ]);
  }
  for (const topic of [ORDERS, INVOICES]) {
    const make: MakeActor = (client, random) => {
      return new CommittedReader(client, history, random, topic, random.pick([0, 500]));
    };
    clients.push([`reader of ${topic}`, make]);
  }
  return clients;
}

function termsOf(
  { protocol, timeoutMs }: TransactionLoad,
  transactionalId: string,
  random: SeededRandom,
): TransactionTerms {
  return { transactionalId, protocol: protocol === 0 ? random.pick([1, 2]) : protocol, timeoutMs };
}
