import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';

/** The secret that belongs to an access key, in all tests. */
export const secretOf = (accessKeyId: string): string => `secret-of-${accessKeyId}`;

export interface KeyRequest {
  /** Empty for the request of a container, which has no form. */
  readonly form: Readonly<Record<string, string>>;
  readonly authorization: string | undefined;
}

/**
 * Stands for Amazon's STS and for the service that gives keys to a container. The nth request gets the key `role-n`.
 * While it runs, the process has no other AWS variables than those of `use`, and asks no machine for its role.
 */
export class KeyService {
  readonly requests: KeyRequest[] = [];
  validMs = 3_600_000;
  isRefusing = false;
  /** So many of the next requests lose their connection. */
  failures = 0;
  readonly #before = { ...process.env };
  readonly #server = createServer(async (request, response) => {
    if (this.failures > 0 && this.failures--) return void response.destroy();
    const [status, text] = this.#answer(request, String(Buffer.concat(await request.toArray())));
    response.writeHead(status).end(text);
  });

  static async start(): Promise<KeyService> {
    const service = new KeyService();
    await once(service.#server.listen(0, '127.0.0.1'), 'listening');
    service.use({});
    return service;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  use(variables: Readonly<Record<string, string>>): void {
    for (const name of Object.keys(process.env)) if (name.startsWith('AWS_')) delete process.env[name];
    Object.assign(process.env, {
      AWS_EC2_METADATA_DISABLED: 'true',
      AWS_EC2_METADATA_SERVICE_ENDPOINT: this.url,
      AWS_ENDPOINT_URL_STS: this.url,
      AWS_SHARED_CREDENTIALS_FILE: '/nowhere',
      AWS_CONFIG_FILE: '/nowhere',
      ...variables,
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const name of Object.keys(process.env)) if (name.startsWith('AWS_')) delete process.env[name];
    Object.assign(process.env, this.#before);
    this.#server.closeAllConnections();
    await this.#server[Symbol.asyncDispose]();
  }

  #answer({ headers }: IncomingMessage, body: string): [number, string] {
    const form = Object.fromEntries(new URLSearchParams(body));
    const id = `role-${this.requests.push({ form, authorization: headers.authorization })}`;
    if (this.isRefusing)
      return [
        403,
        '<ErrorResponse><Error><Code>AccessDenied</Code><Message>Not authorized</Message></Error></ErrorResponse>',
      ];
    const keys = {
      AccessKeyId: id,
      SecretAccessKey: secretOf(id),
      Expiration: new Date(Date.now() + this.validMs).toISOString(),
    };
    const action = form['Action'];
    if (action === undefined) return [200, JSON.stringify({ ...keys, Token: `session-of-${id}` })];
    const fields = Object.entries({ ...keys, SessionToken: `session-of-${id}` }).map(
      ([name, value]) => `<${name}>${value}</${name}>`,
    );
    return [
      200,
      `<${action}Response><${action}Result><Credentials>${fields.join('')}</Credentials></${action}Result></${action}Response>`,
    ];
  }
}
