import { LIMITS } from '../bucket/limits.ts';
import { BucketStore } from '../bucket/store.ts';
import { BucketThread } from '../bucket/thread.ts';
import type { ObjectStoreMetrics } from '../metrics.ts';
import { noAddress, type ObjectStoreSettings, prefixOf } from '../settings.ts';
import { type ObjectStore, ObjectStoreError } from '../types.ts';
import { ACCOUNT_KEY, ENDPOINT, SAS_TOKEN, WORKLOAD_IDENTITY } from './setting-names.ts';
import type { AzureAccess, AzureLogin, AzureStart, WorkloadIdentity } from './start.ts';

const AUTHORITY = 'https://login.microsoftonline.com';
const IDENTITY_VARIABLES = ['AZURE_TENANT_ID', 'AZURE_CLIENT_ID', 'AZURE_FEDERATED_TOKEN_FILE'];

export function openAzure(
  settings: ObjectStoreSettings,
  metrics: Pick<ObjectStoreMetrics, 'add'> | undefined,
): ObjectStore {
  const { start, prefix } = startOf(settings);
  // With these, the client would log its URLs, which can have a SAS token.
  const env = { ...process.env, AZURE_LOG_LEVEL: '', TYPESPEC_RUNTIME_LOG_LEVEL: '', DEBUG: '' };
  const thread = new BucketThread('object-store/azure', { workerData: start, env }, (traffic) => metrics?.add(traffic));
  return new BucketStore(thread, `azure://${start.account}/${start.container}`, prefix);
}

/** Everything that the thread needs, and the prefix of the keys. Throws ObjectStoreError. */
export function startOf({ url, azure = {}, limits }: ObjectStoreSettings): {
  readonly start: AzureStart;
  readonly prefix: string;
} {
  const { account, container, prefix } = parseAzureUrl(url);
  const [endpoint, login] = [endpointOf(account, azure.endpoint?.trim()), loginOf(azure)];
  if (login.kind === 'identity' && !endpoint.startsWith('https:'))
    throw refusal(`Workload identity needs TLS: ${ENDPOINT} must start with https://`);
  return { start: { account, container, endpoint, login, limits: { ...LIMITS, ...limits } }, prefix };
}

/** The address names no endpoint: whoever may attach a topic could have the node's token sent there. */
function parseAzureUrl(text: string) {
  const url = URL.parse(text);
  const [container = '', ...names] = url?.pathname.split('/').filter((name) => name !== '') ?? [];
  if (url === null || !/^[a-z\d]{3,24}$/.test(url.host) || !/^[a-z\d][a-z\d-]{2,62}$/.test(container))
    throw noAddress(text, 'write azure://account/container/prefix, with account and container in lower case');
  if (url.username !== '' || url.password !== '' || url.search !== '')
    throw noAddress(text, `it can have no keys or parameters, because it is printed; set ${SAS_TOKEN} or ${ENDPOINT}`);
  return { account: url.host, container, prefix: prefixOf(text, names) };
}

function endpointOf(account: string, given: string | undefined): string {
  if (!given) return `https://${account}.blob.core.windows.net`;
  const url = URL.parse(/^https?:\/\//.test(given) ? given : `https://${given}`);
  // The value is not printed, since people paste URLs with a SAS token.
  if (url === null || url.username !== '' || url.password !== '' || url.search !== '')
    throw refusal(
      `${ENDPOINT} must be an address without keys or parameters, as in https://${account}.blob.core.windows.net`,
    );
  const path = url.pathname.replace(/\/+$/, '');
  // Otherwise a container of the same name in the endpoint's account would pass for the one that was meant.
  if (path === '' ? url.hostname.split('.')[0] !== account : path !== `/${account}`)
    throw refusal(
      `${ENDPOINT} is no address of the account ${account}: it must be https://${account}.DOMAIN, or http://HOST:PORT/${account} for an emulator`,
    );
  return url.origin + path;
}

function loginOf({ accountKey, sasToken, usesWorkloadIdentity }: AzureAccess): AzureLogin {
  // Values that come from a file or a secret often end with a line break.
  const [key, token] = [accountKey?.trim(), sasToken?.trim().replace(/^\?/, '')];
  if ([key, token, usesWorkloadIdentity].filter(Boolean).length !== 1)
    throw refusal(`Azure needs exactly one of these: ${ACCOUNT_KEY}, ${SAS_TOKEN}, or ${WORKLOAD_IDENTITY}`);
  if (key) {
    if (/^[\w+/]+={0,2}$/.test(key)) return { kind: 'key', secret: key };
    throw refusal(`${ACCOUNT_KEY} is no key of an account: of a connection string, give only the value of AccountKey`);
  }
  if (!token) return workloadIdentity();
  if (/^[^?#\s]+$/.test(token) && new URLSearchParams(token).has('sig')) return { kind: 'sas', secret: token };
  throw refusal(`${SAS_TOKEN} is no SAS token: of a SAS URL, give only the part after the question mark`);
}

/** Reads the variables that AKS gives to a pod with a workload identity. */
function workloadIdentity(): WorkloadIdentity {
  const [tenant, clientId, tokenFile] = IDENTITY_VARIABLES.map((name) => process.env[name]?.trim());
  if (!tenant || !clientId || !tokenFile)
    throw refusal(
      `Workload identity needs the variables ${IDENTITY_VARIABLES.join(', ')}: give the pod the label azure.workload.identity/use=true, and its service account the annotation azure.workload.identity/client-id`,
    );
  const authority = (process.env['AZURE_AUTHORITY_HOST']?.trim() || AUTHORITY).replace(/\/+$/, '');
  if (URL.parse(authority)?.protocol !== 'https:') throw refusal('AZURE_AUTHORITY_HOST must start with https://');
  const tokenUrl = `${authority}/${encodeURIComponent(tenant)}/oauth2/v2.0/token`;
  return { kind: 'identity', tokenUrl, clientId, tokenFile };
}

function refusal(sentence: string): ObjectStoreError {
  return new ObjectStoreError('denied', `${sentence}.`);
}
