import type { KafkaClient } from '../client/kafka-client.ts';
import type { SeededRandom } from '../world/random.ts';

/** A client of a run. It ends by itself once it should start no new work. */
export interface Actor {
  readonly isDone: boolean;
  run(): Promise<void>;
}

export type MakeActor = (client: KafkaClient, random: SeededRandom) => Actor;
