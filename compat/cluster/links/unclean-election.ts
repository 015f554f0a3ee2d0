import { contains, equal, until } from '../../../test/support/system/expect.ts';
import type { Scenario } from '../scenarios/scenario.ts';
import { LINK, Pair } from './pair.ts';

/** The link sees the source of this topic end before its copy. */
const SHORTER = 'shop.shorter';
/** The source of this one grows beyond its copy during a pause, so only the leader epochs show the loss. */
const LONGER = 'shop.longer';
const TOPICS = [SHORTER, LONGER];
const [KEPT, LOST, OTHER] = [100, 50, 80];
const SETTINGS = ['unclean.leader.election.enable=true', 'min.insync.replicas=1'];
const ELECTION_MS = 90_000;

export const uncleanElection: Scenario = {
  shows: 'after an unclean election at the source, the partitions stop, name the offset, and are not promoted',
  chronikOnly: true,
  async run(stage) {
    const pair = await Pair.start(stage, { release: 4, source: { nodes: 3 }, target: { nodes: 1 } });
    const { source, target, clients } = pair;
    const [leader, follower] = [source.cluster.node(1), source.cluster.node(2)];
    const send = async (topics: readonly string[], value: string, count: number): Promise<void> => {
      for (const topic of topics) await clients.ask('send', source.application, topic, value, count);
    };
    const awaitOnly = (id: number): Promise<number> =>
      until(ELECTION_MS, `only broker ${id} is in sync, and leads`, async () => {
        const topics = (await source.cluster.describe())?.topics;
        const partitions = TOPICS.map((topic) => topics?.get(topic)?.[0]);
        return partitions.every((each) => each?.leader === id && each.inSync.join() === `${id}`);
      });
    for (const topic of TOPICS) await clients.ask('create', source.admin, topic, '1:2', ...SETTINGS);
    await send(TOPICS, 'kept', KEPT);
    await clients.ask('await-in-sync', source.admin);
    await pair.checkAndCreate('shop.*');

    await follower.stop();
    await awaitOnly(leader.id);
    await send(TOPICS, 'lost', LOST);
    await pair.awaitCopy(TOPICS);
    await pair.link('pause', LINK, '--topics', LONGER);
    await leader.kill();
    source.launch([follower]);
    await awaitOnly(follower.id);
    await send([LONGER], 'other', OTHER);
    equal(await clients.ask('values', source.admin, LONGER), { kept: KEPT, other: OTHER }, 'records at the source');
    await pair.link('resume', LINK, '--topics', LONGER);

    const { topics } = await pair.awaitStatus('both partitions are stopped', (link) =>
      link.topics.every(({ partitions }) => partitions[0]?.state === 'stopped'),
    );
    const stops = topics.map(({ partitions: [first] }) => `${first?.reason} at ${first?.stopOffset}`);
    equal(stops, [`truncated at ${KEPT}`, `truncated at ${KEPT}`], 'the stops');
    for (const topic of TOPICS)
      equal(await clients.ask('values', target.admin, topic), { kept: KEPT, lost: LOST }, `the copy of ${topic}`);
    const promotion = await pair.tryLink('promote', LINK, '--timeout', '30');
    equal(promotion.code, 1, 'exit code of promote');
    contains(promotion.output, [`from offset ${KEPT} on`]);
    const verification = await pair.tryLink('verify', LINK, '--topics', LONGER, '--wait', '0');
    equal(verification.code, 1, 'exit code of verify');
    contains(verification.output, ['1 different']);
  },
};
