import { createTopicsApi } from '../../../src/protocol/generated/create-topics.ts';
import { incrementalAlterConfigsApi } from '../../../src/protocol/generated/incremental-alter-configs.ts';
import type { Cluster } from '../../../test/support/system/cluster.ts';
import { equal } from '../../../test/support/system/expect.ts';
import { Wire } from '../../../test/support/system/wire.ts';
import { allInSync } from '../../cluster/scenarios/scenario.ts';

const CREATE_VERSION = 7;
const ALTER_VERSION = 1;
const TOPIC_RESOURCE = 2;
const SET = 0;
const TIMEOUT_MS = 20_000;

/** Creates a topic with these settings, replicated to up to three nodes, and waits until it can be used. */
export async function topicWith(
  cluster: Cluster,
  name: string,
  numPartitions: number,
  configs: Readonly<Record<string, string>>,
): Promise<void> {
  const replicationFactor = Math.min(3, cluster.nodes.length);
  const list = Object.entries(configs).map(([key, value]) => ({ name: key, value }));
  const topics = [{ name, numPartitions, replicationFactor, assignments: [], configs: list }];
  await onNode(cluster, async (wire) => {
    const { topics: answers } = await wire.call(createTopicsApi, CREATE_VERSION, { topics, timeoutMs: TIMEOUT_MS });
    equal([answers[0]?.errorCode, answers[0]?.errorMessage], [0, null], `result of creating ${name}`);
  });
  await allInSync(cluster, TIMEOUT_MS, [name]);
}

export async function setTopicConfig(cluster: Cluster, topic: string, name: string, value: string): Promise<void> {
  const configs = [{ name, configOperation: SET, value }];
  const resources = [{ resourceType: TOPIC_RESOURCE, resourceName: topic, configs }];
  await onNode(cluster, async (wire) => {
    const answer = await wire.call(incrementalAlterConfigsApi, ALTER_VERSION, { resources, validateOnly: false });
    equal([answer.responses[0]?.errorCode, answer.responses[0]?.errorMessage], [0, null], `result of setting ${name}`);
  });
}

async function onNode(cluster: Cluster, act: (wire: Wire) => Promise<void>): Promise<void> {
  const wire = await Wire.open(cluster.nodes.find(({ running }) => running)!.bootstrap);
  try {
    await act(wire);
  } finally {
    wire.close();
  }
}
