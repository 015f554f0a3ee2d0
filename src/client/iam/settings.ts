import { ErrorCode } from '../../protocol/index.ts';
import { ClientSettingsError, ExplainedError } from '../errors.ts';
import type { IamTokens } from './tokens.ts';
import type { IamIdentity, IamRole } from './types.ts';

type Texts = (name: string) => string | undefined;

export const IAM_MECHANISM = 'AWS_MSK_IAM';
const HANDLERS = ['sasl.login.callback.handler.class', 'sasl.client.callback.handler.class'];
const AMAZONS_PACKAGE = 'software.amazon.msk.auth.iam.';

const ROLE_OPTIONS = [
  'awsRoleSessionName',
  'awsRoleExternalId',
  'awsRoleAccessKeyId',
  'awsRoleSecretAccessKey',
  'awsRoleSessionToken',
];
/** With the defaults of Amazon's library. */
const RETRY_OPTIONS = { awsMaxRetries: 3, awsMaxBackOffTimeMs: 5_000 };
/** They concern logging, and the fallback to other keys, which never happens here. */
const HARMLESS_OPTIONS = ['awsDebugCreds', 'awsAddDefaultProviders'];
const OPTIONS = [
  'awsProfileName',
  'awsRoleArn',
  'awsStsRegion',
  ...ROLE_OPTIONS,
  ...Object.keys(RETRY_OPTIONS),
  ...HARMLESS_OPTIONS,
];
const REPLACEMENTS: Readonly<Record<string, string>> = {
  awsMskRegionProvider: ', and add the line sasl.aws.region=REGION',
  awsShouldUseFips: ', and set the variable AWS_USE_FIPS_ENDPOINT=true if you need it',
};

/** As in b-1.name.abc123.c2.kafka.eu-west-1.amazonaws.com and boot-abc.c1.kafka-serverless.eu-west-1.amazonaws.com. */
const REGION_IN_HOST = /\.kafka(?:-[a-z]+)?\.([a-z]+(?:-[a-z]+)+-\d+)\./i;

/** Whether the settings name Amazon's mechanism, or its classes for OAUTHBEARER. `text` marks a setting as used. */
export function namesIam(settings: ReadonlyMap<string, string>, text: Texts): boolean {
  const mechanism = text('sasl.mechanism')?.toUpperCase();
  if (mechanism !== IAM_MECHANISM && mechanism !== 'OAUTHBEARER') return false;
  const handlers = HANDLERS.filter((name) => settings.get(name)?.trim().startsWith(AMAZONS_PACKAGE)).map(text);
  return mechanism === IAM_MECHANISM || handlers.length > 0;
}

/**
 * Reads the JAAS options of Amazon's library for Java, and returns a function that resolves with a token for a broker.
 * Throws ClientSettingsError.
 */
export function iamTokenSource(
  text: Texts,
  options: ReadonlyMap<string, string>,
  tokens: IamTokens,
): (host: string) => Promise<string> {
  const identity = identityOf(text, options);
  const given = text('sasl.aws.region');
  return async (host) => {
    const { AWS_REGION, AWS_DEFAULT_REGION } = process.env;
    const region = given || REGION_IN_HOST.exec(host)?.[1]?.toLowerCase() || (AWS_REGION || AWS_DEFAULT_REGION)?.trim();
    if (region) return tokens.get({ ...identity, region });
    const sentence = `the login has failed: the name ${host} does not tell the region of Amazon MSK: add the line sasl.aws.region=REGION to the client settings`;
    throw new ExplainedError(ErrorCode.SASL_AUTHENTICATION_FAILED, sentence);
  };
}

function identityOf(text: Texts, options: ReadonlyMap<string, string>): IamIdentity {
  const other = [...options.keys()].find((name) => !OPTIONS.includes(name));
  if (other !== undefined)
    throw new ClientSettingsError(
      `the option ${other} is not supported for IAM: remove it from sasl.jaas.config${REPLACEMENTS[other] ?? ''}`,
    );
  const source = text('sasl.aws.credentials') || 'files';
  if (source !== 'files' && source !== 'instance')
    throw new ClientSettingsError('sasl.aws.credentials must be files or instance');
  const [profile, role] = [options.get('awsProfileName'), roleOf(options)];
  // Amazon's library would use the profile and ignore the role.
  if (profile !== undefined && role !== undefined)
    throw new ClientSettingsError('sasl.jaas.config has awsProfileName and awsRoleArn: remove one of them');
  return {
    profile,
    role,
    stsRegion: options.get('awsStsRegion'),
    mayAskInstance: source === 'instance',
    retriesMax: retryOption(options, 'awsMaxRetries'),
    backoffMsMax: retryOption(options, 'awsMaxBackOffTimeMs'),
  };
}

function retryOption(options: ReadonlyMap<string, string>, name: keyof typeof RETRY_OPTIONS): number {
  const text = options.get(name);
  if (text === undefined) return RETRY_OPTIONS[name];
  if (/^\d{1,9}$/.test(text)) return Number(text);
  throw new ClientSettingsError(`the option ${name} in sasl.jaas.config must be a whole number`);
}

function roleOf(options: ReadonlyMap<string, string>): IamRole | undefined {
  const [sessionName, externalId, accessKeyId, secretAccessKey, sessionToken] = ROLE_OPTIONS.map((name) =>
    options.get(name),
  );
  const arn = options.get('awsRoleArn');
  if (arn === undefined) {
    const unused = ROLE_OPTIONS.find((name) => options.has(name));
    if (unused === undefined) return undefined;
    throw new ClientSettingsError(`the option ${unused} in sasl.jaas.config needs awsRoleArn: add that, or remove it`);
  }
  if (accessKeyId === undefined && secretAccessKey === undefined && sessionToken === undefined)
    return { arn, sessionName, externalId, keys: undefined };
  if (accessKeyId === undefined || secretAccessKey === undefined)
    throw new ClientSettingsError(
      'sasl.jaas.config needs both awsRoleAccessKeyId and awsRoleSecretAccessKey, or neither',
    );
  const keys = { accessKeyId, secretAccessKey, ...(sessionToken === undefined ? {} : { sessionToken }) };
  return { arn, sessionName, externalId, keys };
}
