import type { WebHost } from '../../api/index.ts';
import type { Setups, TemplateSetup } from './setups.ts';

/** Besides AlterConfigs, these rights on a topic let a user decide this part of it. */
const NEEDED = { mapping: ['Write'], settings: ['Write', 'Create'] } as const;

/**
 * The templates that decide a part of a topic; later ones override earlier ones. A user's template counts only if that
 * user has the rights on this very name now: a pattern can cover denied names, and a policy can change under a template.
 */
export async function templatesOf(
  { ownNode }: WebHost,
  setups: Setups,
  topic: string,
  part: keyof typeof NEEDED,
): Promise<readonly TemplateSetup[]> {
  const matching = setups.matching(topic);
  const ofUsers = matching.filter(({ owner }) => owner !== null);
  const allowed = new Set<TemplateSetup>();
  for (const own of Map.groupBy(ofUsers, ({ author }) => JSON.stringify(author)).values()) {
    const [rights = []] = (await ownNode.ask('permissions', [['Topic', topic]], own[0]!.author)).operations;
    if (rights.includes('AlterConfigs') || NEEDED[part].every((each) => rights.includes(each)))
      for (const template of own) allowed.add(template);
  }
  return [ofUsers.filter((each) => allowed.has(each)), matching.filter(({ owner }) => owner === null)].flatMap(chosen);
}

/** As in Elasticsearch, the index template with the highest priority applies, or else all legacy templates do. */
function chosen(templates: readonly TemplateSetup[]): readonly TemplateSetup[] {
  const best = templates.findLast(({ kind }) => kind === 'index_template');
  return best === undefined ? templates : [best];
}
