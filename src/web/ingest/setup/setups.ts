import { namePattern } from '../../../base/index.ts';
import type { Mapping, Setup, SetupKind, TopicPlan } from './types.ts';

export type TemplateSetup = Setup<'index_template' | 'template'>;

/** The templates, pipelines and policies of the cluster at one moment. */
export class Setups {
  readonly all: readonly Setup[];
  readonly #byKey: ReadonlyMap<string, Setup>;
  /** From the lowest priority to the highest. */
  readonly templates: readonly TemplateSetup[];

  constructor(all: readonly Setup[]) {
    this.all = all;
    this.#byKey = new Map(all.map((setup) => [keyOf(setup), setup]));
    this.templates = all
      .filter((each): each is TemplateSetup => each.kind === 'index_template' || each.kind === 'template')
      .sort((a, b) => a.content.priority - b.content.priority);
  }

  /** The one that `user` means by this name: an administrator's, or else the user's own. */
  find<Kind extends SetupKind>(kind: Kind, name: string, user: string | null): Setup<Kind> | undefined {
    const get = (owner: string | null) => this.#byKey.get(keyOf({ kind, name, owner }));
    return (get(null) ?? get(user)) as Setup<Kind> | undefined;
  }

  /** The state after `setup` is stored. */
  with(setup: Setup): Setups {
    return new Setups([...this.all.filter((each) => keyOf(each) !== keyOf(setup)), setup]);
  }

  matching(topic: string): readonly TemplateSetup[] {
    return this.templates.filter(({ content }) => content.patterns.some((each) => namePattern(each)(topic)));
  }

  /** Later parts override earlier ones. */
  planOf(templates: readonly TemplateSetup[]): TopicPlan {
    return joinPlans(
      templates.map(({ content, owner }) => {
        const components = content.components.flatMap((name) => this.find('component_template', name, owner) ?? []);
        const plan = joinPlans([...components.map((each) => each.content), content]);
        const policy = plan.policy === undefined ? undefined : this.find('policy', plan.policy, owner);
        return policy === undefined ? plan : { ...plan, retentionMs: policy.content.retentionMs };
      }),
    );
  }
}

function joinPlans(plans: readonly TopicPlan[]): TopicPlan {
  return Object.assign({}, ...plans, { mapping: joinMappings(plans.map(({ mapping }) => mapping)) });
}

/** Later mappings override earlier ones. */
export function joinMappings(mappings: readonly Mapping[]): Mapping {
  const byName = new Map(mappings.flatMap(({ fields }) => fields.map((field) => [field[0], field] as const)));
  return { fields: [...byName.values()], rules: mappings.toReversed().flatMap(({ rules }) => rules) };
}

export function keyOf({ kind, name, owner }: Omit<Setup, 'content'>): string {
  return `${kind}/${encodeURIComponent(name)}${owner === null ? '' : `/${owner}`}`;
}
