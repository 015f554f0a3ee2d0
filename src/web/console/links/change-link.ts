import { HttpError } from '../../../base/index.ts';
import { alterLink, type DescribedLink, deleteLink, linkTotals } from '../../../client/index.ts';
import type { WebServices } from '../../api/index.ts';
import { chronikCommand, counted, type DryRunQuery, listed, type Preview } from '../preview.ts';
import { snapshotsOf } from '../snapshot/index.ts';
import { roughly } from '../words.ts';
import { HiddenTopics } from './hidden-topics.ts';
import { type Action, actionsOf, beforeGaps, copiesOf, mayChangeLinks, partitionsOf, readLinks } from './link-state.ts';

export interface LinkChoices {
  readonly acceptGaps?: boolean;
  readonly deleteCopies?: boolean;
}

/** `flags` follow `chronik link ACTION NAME`. */
type Plan = Omit<Preview, 'command'> & { readonly flags?: readonly string[] };
type Planner = (link: DescribedLink, choices: LinkChoices, hidden: HiddenTopics) => Plan;

/** How long the source must be quiet before a promotion, as in `chronik link promote`. */
const QUIET_MS = 5_000;
const RESTART =
  'Then start the producers with the address of this cluster. They pause for as long as their restart takes.';

/** Changes a whole link, or previews that. A promotion or failover has only begun when this resolves. */
export async function changeLink(
  services: WebServices,
  name: string,
  action: Action,
  choices: LinkChoices & DryRunQuery,
): Promise<Preview> {
  if (!(await mayChangeLinks(services))) throw new HttpError(403, 'changing a link needs Alter on the cluster');
  const link = (await readLinks(services, [name]))[0]!;
  if (!actionsOf(link).includes(action))
    throw new HttpError(409, `${action} is not possible now: the link ${name} is ${situationOf(link)}`);
  const { flags = [], ...preview } = PLANNERS[action](link, choices, await HiddenTopics.of(services, link));
  if (!choices.dryRun) {
    if (preview.refusal !== undefined) throw new HttpError(409, preview.refusal);
    await apply(services, name, action, choices);
  }
  const verb = action === 'cancel' ? 'promote' : action;
  return { ...preview, command: chronikCommand(services.node.facts, 'link', verb, name, ...flags) };
}

async function apply(services: WebServices, name: string, action: Action, choices: LinkChoices): Promise<void> {
  if (action === 'delete') {
    await deleteLink(services.kafka, name, choices.deleteCopies === true);
    await snapshotsOf(services).renew();
  } else
    await alterLink(services.kafka, name, action, {
      acceptsGaps: action === 'resume' && choices.acceptGaps === true ? true : undefined,
      quietMs: action === 'promote' ? QUIET_MS : undefined,
    });
}

function situationOf({ state, topics }: DescribedLink): string {
  const others = new Set(topics.map((topic) => topic.state).filter((each) => each !== state));
  return others.size === 0 ? state : `${state}, with topics that are ${listed([...others])}`;
}

const pause: Planner = (link) => ({
  effects: [`Stops copying ${counted(copiesOf(link).length, 'topic')}. The copies stay readable, and fall behind.`],
  warnings: ['Resume before the source deletes records that are not copied yet, or those partitions stop.'],
});

const resume: Planner = (link, { acceptGaps }) => {
  const paused = link.topics.filter(({ state }) => state === 'paused').length;
  const effects =
    link.state === 'paused' || paused > 0 ? [`Continues to copy ${counted(paused, 'topic')} where it paused.`] : [];
  if (acceptGaps !== true) return { effects };
  return {
    effects: [
      ...effects,
      `Continues ${counted(beforeGaps(link).length, 'stopped partition')} after the records that the source has deleted.`,
    ],
    warnings: [
      'The copies lack those records for good, and compacted ones may keep deleted keys. Later gaps are accepted too, in all topics of the link.',
    ],
    flags: ['--accept-gaps'],
  };
};

const promote: Planner = (link) => {
  const copies = copiesOf(link);
  const stopped = partitionsOf(copies).filter(({ state }) => state === 'stopped').length;
  const { lagRecords } = linkTotals(copies);
  const uncopied = uncopiedTopics(link);
  return {
    effects: [
      `Waits until the source has had no records for ${QUIET_MS / 1_000} s and everything is copied. You can cancel until then.`,
      `Copies the group offsets once more, ends copying for good, and lets ${counted(copies.length, 'topic')} take writes. Their own retention applies from then on.`,
    ],
    warnings: [
      `Stop the producers at the source first. ${RESTART}`,
      ...(lagRecords === null || lagRecords === 0 ? [] : [`The copies lack ${counted(lagRecords, 'record')} now.`]),
      ...(uncopied > 0 ? [`The promotion also waits for ${counted(uncopied, 'topic')} without a complete copy.`] : []),
    ],
    ...(stopped > 0
      ? { refusal: `The link has ${counted(stopped, 'stopped partition')}: repair that first, or fail over.` }
      : { confirm: link.name }),
  };
};

const cancel: Planner = () => ({
  effects: ['Ends the promotion. The link continues to copy, and its topics stay read-only.'],
  warnings: ['If you have stopped the producers, start them at the source again.'],
  flags: ['--cancel'],
});

const failover: Planner = (link) => {
  const copies = copiesOf(link);
  const { lagRecords, lagMs } = linkTotals(copies);
  const uncopied = uncopiedTopics(link);
  const known =
    lagRecords === null
      ? 'The number of missing records is not known.'
      : `As far as the source was seen, the copies lack ${counted(lagRecords, 'record')}.`;
  const since = lagMs === null || lagMs === 0 ? '' : ` They were last known to be complete ${roughly(lagMs)} ago.`;
  return {
    effects: [
      `Ends copying for good, and lets ${counted(copies.length, 'topic')} take writes without waiting for the source.`,
      'Open transactions end, and groups continue at the offsets that were copied last.',
    ],
    warnings: [
      `${known}${since} Whatever the source got after it was last read stays missing.`,
      ...(uncopied > 0 ? [`The link has no complete copy of ${counted(uncopied, 'topic')} of the source.`] : []),
      `If the source still works, promote instead. Otherwise make sure that nobody can write to it. ${RESTART}`,
    ],
    confirm: link.name,
  };
};

const remove: Planner = (link, { deleteCopies }, hidden) => {
  const copies = copiesOf(link).map(({ name }) => name);
  const promoted = link.topics.length - copies.length;
  const effects = [
    `Deletes the link ${link.name}. The source is not changed.`,
    ...(promoted > 0 ? [`Keeps ${counted(promoted, 'promoted topic')}.`] : []),
  ];
  const unfinished = hidden
    .problems(link.problems)
    .filter(({ kind }) => ['group', 'held', 'diverged', 'late-writes'].includes(kind));
  const warnings = [
    ...(promoted > 0
      ? [
          'Group offsets are no longer copied, and writes to the source are no longer noticed.',
          '"chronik link return" can no longer send the new records back.',
        ]
      : []),
    ...(unfinished.length > 0
      ? [`The link still has warnings about ${listed(unfinished.map(({ subject }) => subject))}.`]
      : []),
  ];
  if (copies.length === 0)
    return { effects, warnings, ...(unfinished.length > 0 && { confirm: link.name, flags: ['--yes'] }) };
  if (deleteCopies !== true) {
    const refusal = `The link still copies ${counted(copies.length, 'topic')}: promote or fail over first, or delete the copies with the link.`;
    return { effects, refusal };
  }
  const names = copies.some((name) => hidden.has(name)) ? '' : `: ${listed(copies)}`;
  return {
    effects: [...effects, `Deletes ${counted(copies.length, 'copy', 'copies')} with all records, for good${names}.`],
    warnings,
    confirm: link.name,
    flags: ['--delete-copies'],
  };
};

function uncopiedTopics({ problems }: DescribedLink): number {
  return problems.filter(({ kind }) => kind === 'topic').length;
}

const PLANNERS: Readonly<Record<Action, Planner>> = { pause, resume, promote, cancel, failover, delete: remove };
