import type { AuditValue } from '../../../api/index.ts';
import { HttpError } from '../../../base/index.ts';
import { counted, listed, type Preview } from '../preview.ts';
import { type ConnectCluster, segment, WorkerError } from './cluster.ts';
import { connectorPath, cut } from './connectors.ts';
import type { ConfigInfos, ConnectorConfig, ConnectorInfo } from './rest-types.ts';
import { HIDDEN, hiddenNames, scrub, secretsOf } from './secrets.ts';

const MESSAGE_LENGTH_MAX = 1_000;
const VALUE_LENGTH_MAX = 200;
const UNKNOWN_PLUGIN = 'Failed to find any class that implements Connector';
/**
 * Settings that cannot send a secret elsewhere. Every other one might: plugins name their hosts, proxies, regions and
 * certificate checks as they like.
 */
const HARMLESS =
  /^(tasks\.max|topics?|topics\.(regex|exclude)|errors\.(tolerance|(log|retry|deadletterqueue)\..+)|topic\.creation\..+)$|\.(ms|seconds|size|bytes|records|retries)$/;
/** Prefixes whose settings are passed on without being declared. */
const PASSED_ON = /(^|\.)(override|converter|cluster|consumer|producer|admin)\.|^topic\.creation\./;

export interface SavePreview extends Preview {
  /** The worker's validation errors, by setting. */
  readonly errors?: Readonly<Record<string, string>>;
  /** Changed settings that could send stored secrets elsewhere. The change must repeat this list. */
  readonly keepSecretsWith?: readonly string[];
}

export interface Save {
  readonly name: string;
  readonly config: ConnectorConfig;
  readonly keepSecretsWith?: readonly string[];
}

/** A change that is checked, but not yet sent. */
export interface Plan<Answer extends Preview = Preview> {
  readonly preview: Answer;
  /** For the audit log. Names settings, never their values. */
  readonly summary: string;
  /** For the entry of the audit. */
  readonly action: string;
  readonly values?: readonly AuditValue[];
  apply(): Promise<void>;
}

export async function planCreate(cluster: ConnectCluster, save: Save): Promise<Plan<SavePreview>> {
  const { name } = save;
  const config = complete(save);
  refusePlaceholders(config, new Set());
  segment(name);
  if ((await cluster.read<string[]>('/connectors')).includes(name))
    throw new HttpError(409, `the Connect cluster ${cluster.name} already has a connector ${name}`);
  const secrets = secretsOf(config, await hiddenNames(cluster, config));
  const checked = await validate(cluster, config, secrets);
  return {
    preview: { effects: [`Creates the connector ${name} and starts it`], ...checked },
    summary: `create with the settings ${Object.keys(config).sort().join(', ')}`,
    action: 'create',
    values: auditValues(Object.keys(config).sort(), {}, config),
    async apply() {
      refuseInvalid(checked);
      await scrubbed(cluster.change('POST', '/connectors', { name, config }), config, secrets);
    },
  };
}

/** Plans to replace all settings. A setting with the value HIDDEN keeps its stored value. */
export async function planEdit(cluster: ConnectCluster, save: Save): Promise<Plan<SavePreview>> {
  const { name } = save;
  const { config: stored } = await cluster.read<ConnectorInfo>(connectorPath(name));
  const wasHidden = await hiddenNames(cluster, stored);
  const given = complete(save);
  refusePlaceholders(given, wasHidden);
  const kept = [...wasHidden].filter((each) => given[each] === HIDDEN).sort();
  const config = { ...given, ...Object.fromEntries(kept.map((each) => [each, stored[each]!])) };
  const hidden = await hiddenNames(cluster, config);
  const exposed = kept.filter((each) => !hidden.has(each));
  if (exposed.length > 0)
    throw new HttpError(
      400,
      `with these plugins ${listed(exposed)} would no longer be hidden: enter a new value, or remove it`,
    );

  // A secret that is entered always counts as changed, or a preview would confirm guesses.
  const changed = [...new Set([...Object.keys(stored), ...Object.keys(config)])]
    .filter((each) => !kept.includes(each) && (wasHidden.has(each) || stored[each] !== config[each]))
    .sort();
  const secrets = [...secretsOf(stored, wasHidden), ...secretsOf(config, hidden)];
  const effects = changed.map((each) => {
    if (!Object.hasOwn(config, each)) return `Removes ${each}`;
    if (hidden.has(each) || wasHidden.has(each)) return `Sets ${each} to a new value`;
    const [before, after] = [stored[each], config[each]].map((value) => `"${cut(value ?? '', VALUE_LENGTH_MAX)}"`);
    return Object.hasOwn(stored, each) ? `Changes ${each} from ${before} to ${after}` : `Sets ${each} to ${after}`;
  });
  if (effects.length > 0) effects.push('Restarts the connector and its tasks');

  const risky = kept.length === 0 ? [] : changed.filter((each) => !HARMLESS.test(each));
  const risk = `The stored ${kept.length === 1 ? 'secret' : 'secrets'} ${kept.join(', ')} will be used with the changed ${risky.join(', ')}, and could be sent to another destination.`;
  // Plugins authenticate with their destination when they validate, so secrets are sent only after confirmation.
  const checked = risky.length === 0 ? await validate(cluster, config, secrets) : undefined;
  const unchecked = {
    warnings: [risk, 'The settings are validated when you save.'],
    confirm: name,
    keepSecretsWith: risky,
  };
  return {
    preview: { effects, ...(checked ?? unchecked) },
    summary: `change ${changed.join(', ') || 'nothing'}${risky.length === 0 ? '' : `, keeping the secrets ${kept.join(', ')}`}`,
    action: 'alter',
    values: auditValues(changed, stored, config),
    async apply() {
      if (risky.some((each) => save.keepSecretsWith?.includes(each) !== true))
        throw new HttpError(
          409,
          `${risk} Enter the secrets again, or confirm with "keepSecretsWith": ${JSON.stringify(risky)}.`,
        );
      refuseInvalid(checked ?? (await validate(cluster, config, secrets)));
      if (changed.length > 0)
        await scrubbed(cluster.change('PUT', `${connectorPath(name)}/config`, config), config, secrets);
    },
  };
}

/** Hides all values: a plugin may not declare its secrets, and an entry of the audit cannot be deleted. */
function auditValues(names: readonly string[], before: ConnectorConfig, after: ConnectorConfig): AuditValue[] {
  const shown = (config: ConnectorConfig, name: string) => (Object.hasOwn(config, name) ? '(hidden)' : null);
  return names.map((name) => ({ name, before: shown(before, name), after: shown(after, name) }));
}

function complete({ name, config }: Save): ConnectorConfig {
  if ((config['name'] ?? name) !== name)
    throw new HttpError(400, `the setting name must be ${name}: connectors cannot be renamed`);
  if (!config['connector.class']?.trim()) throw new HttpError(400, 'the setting connector.class is missing');
  return { ...config, name };
}

/** Refuses HIDDEN where no value is stored; the placeholder itself would become the password. */
function refusePlaceholders(config: ConnectorConfig, stored: ReadonlySet<string>): void {
  for (const [name, value] of Object.entries(config))
    if (value.includes(HIDDEN) && (value !== HIDDEN || !stored.has(name)))
      throw new HttpError(
        400,
        `${name} contains ${HIDDEN}, which can only stand for its own stored value: enter the whole value`,
      );
}

type Checked = Omit<SavePreview, 'effects'>;

/** Returns only the worker's error messages, because its response also has values resolved from config providers. */
async function validate(
  cluster: ConnectCluster,
  config: ConnectorConfig,
  secrets: readonly string[],
): Promise<Checked> {
  const plugin = config['connector.class']!.trim();
  const path = `/connector-plugins/${segment(plugin)}/config/validate`;
  const isProvided = (name: string): boolean => hasReference(config[name] ?? '');
  const asked = cluster.read<ConfigInfos>(path, 'PUT', config).catch((error: unknown) => {
    // For an unknown plugin, workers return status 500 and a dump of their plugins.
    if (!(error instanceof WorkerError && error.message.includes(UNKNOWN_PLUGIN))) throw error;
    throw new HttpError(
      400,
      `the Connect cluster ${cluster.name} has no plugin ${cut(plugin, VALUE_LENGTH_MAX)}: check connector.class, or install the plugin on all workers`,
    );
  });
  const { configs } = await scrubbed(asked, config, secrets);
  const values = configs.flatMap(({ value }) => value ?? []);
  const provided = values.flatMap(({ name, value }) =>
    isProvided(name) && value !== null && value !== config[name] ? [value] : [],
  );
  const errors = new Map<string, string>();
  for (const { name, value, errors: messages } of values) {
    if (messages.length === 0) continue;
    // A provided password or unparsable value appears only in the message, so scrubbing cannot recognize it.
    const text =
      isProvided(name) && (value === null || value === HIDDEN)
        ? 'The value from the config provider is invalid for this setting.'
        : scrub(joined(messages), [...secrets, ...provided]);
    errors.set(name, cut(text, MESSAGE_LENGTH_MAX));
  }
  const declared = new Set(values.map(({ name }) => name));
  const unknown = Object.keys(config).filter((name) => !declared.has(name) && !PASSED_ON.test(name));
  const warnings =
    unknown.length === 0 ? [] : [`The plugin does not declare ${listed(unknown, 10)}: check the spelling.`];
  if (errors.size === 0) return { warnings };
  const reasons = [...errors].map(([name, text]) => `${name}: ${text}`).join('; ');
  return {
    warnings,
    errors: Object.fromEntries(errors),
    refusal: `The worker refuses ${counted(errors.size, 'setting')}. ${reasons}`,
  };
}

/** Joins messages, omitting a worker's follow-up error about the null that replaces an unparsable value. */
function joined(messages: readonly string[]): string {
  const distinct = [...new Set(messages)];
  return distinct.filter((message, at) => at === 0 || !message.startsWith('Invalid value null ')).join('; ');
}

function refuseInvalid({ refusal }: Checked): void {
  if (refusal !== undefined) throw new HttpError(400, refusal);
}

function hasReference(value: string): boolean {
  return value.includes('${');
}

/**
 * Workers quote settings in their error messages. Values from config providers are unknown here, so they cannot be
 * removed.
 */
function scrubbed<Answer>(
  request: Promise<Answer>,
  config: ConnectorConfig,
  secrets: readonly string[],
): Promise<Answer> {
  return request.catch((error: unknown) => {
    if (!(error instanceof WorkerError)) throw error;
    if (error.statusCode !== 409 && Object.values(config).some(hasReference))
      throw new HttpError(
        error.statusCode,
        'the worker refuses the settings, and its reason is not shown because it could quote a value from a config provider: check connector.class, the references and the log of the worker',
      );
    throw new WorkerError(error.statusCode, cut(scrub(error.message, secrets), MESSAGE_LENGTH_MAX));
  });
}
