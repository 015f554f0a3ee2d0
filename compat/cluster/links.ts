/**
 * Moves from a running Apache Kafka with the `chronik link` commands, under load and while leaders are killed. Kafka's own clients
 * write, read and compare both sides.
 */

import { guide } from './links/guide.ts';
import { moves } from './links/move.ts';
import { secured } from './links/secured.ts';
import { standby } from './links/standby.ts';
import { streams } from './links/streams.ts';
import { uncleanElection } from './links/unclean-election.ts';
import { runScenarios } from './scenarios/run-scenarios.ts';

/** On a busy machine, each start of Apache Kafka can take a minute. */
const LIMIT_MS = 600_000;

await runScenarios(
  'links',
  { ...moves, secured, streams, guide, 'unclean-election': uncleanElection, standby },
  LIMIT_MS,
);
