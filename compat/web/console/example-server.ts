import { join } from 'node:path';
import { freePort } from '../../../test/support/free-port.ts';
import { Broker } from '../../../test/support/system/broker.ts';
import { temporaryDirectory } from '../../../test/support/system/temporary.ts';
import { createExampleData } from './example-data.ts';

/** A server with example data. */
export interface ExampleServer {
  /** Of the console. */
  readonly url: string;
  readonly bootstrap: string;
  readonly logFile: string;
  stop(): Promise<void>;
}

/** The console listens so far above the Kafka port. */
const CONSOLE_DISTANCE = 2_000;

export async function startExampleServer(isEmpty = false): Promise<ExampleServer> {
  const folder = temporaryDirectory('console');
  const port = await freePort(2);
  const broker = await Broker.start({
    kind: 'chronik',
    directory: folder.path,
    port,
    environment: { CHRONIK_GROUP_INITIAL_REBALANCE_DELAY_MS: '0' },
  });
  let endMember = (): Promise<void> => Promise.resolve();
  const stop = async (): Promise<void> => {
    await endMember();
    await broker.stop();
    folder.remove();
  };
  try {
    if (!isEmpty) endMember = await createExampleData(port);
  } catch (error) {
    await stop();
    throw error;
  }
  return {
    url: `http://localhost:${port + CONSOLE_DISTANCE}`,
    bootstrap: broker.bootstrap,
    logFile: join(folder.path, 'chronik.log'),
    stop,
  };
}
