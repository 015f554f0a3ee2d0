import type { Identity, KeyMaker } from './key-maker.ts';
import type { Attempt, Settings } from './setup.ts';

/** The authorities and certificates that most setups share. */
export function createCertificates(keys: KeyMaker) {
  const authority = (name: string, issuer?: Identity): Identity =>
    keys.certificate(`/CN=${name}`, { isAuthority: true, ...(issuer === undefined ? {} : { issuer }) });
  const [root, company] = [authority('root'), authority('company')];
  const [issuing, sibling] = [authority('issuing', root), authority('sibling', root)];
  const servers = authority('servers', company);
  const node = keys.certificate('/CN=node', { issuer: servers, rsa: true });
  const pinned = keys.certificate('/CN=pinned', { issuer: sibling });
  const selfSigned = keys.certificate('/CN=self-signed');
  const client = (name: string, issuer: Identity, more = {}): Identity =>
    keys.certificate(`/OU=Services/CN=${name}`, { issuer, ...more });
  return {
    root,
    issuing,
    company,
    pinned,
    selfSigned,
    /** Of the server: its certificate has nothing to do with the authorities of clients. */
    chain: [node, servers, company] as const,
    keyStore: pemStore('keystore', keys.file(node.key + node.cert + servers.cert)),
    trustStore: pemStore('truststore', root.certFile),
    clients: {
      'no certificate': showing(),
      'of the root': showing(client('Direct', root)),
      'of the issuing authority': showing(client('issued', issuing), issuing),
      'of the issuing authority, without its chain': showing(client('alone', issuing)),
      'of its sibling': showing(client('cousin', sibling), sibling),
      "of the server's authority": showing(client('colleague', servers), servers),
      "the server's own": showing(node, servers),
      pinned: showing(pinned),
      'self-signed': showing(selfSigned),
      expired: showing(client('late', root, { isExpired: true })),
      'for servers only': showing(client('web', root, { usage: 'serverAuth' })),
    },
  };
}

export type Certificates = ReturnType<typeof createCertificates>;

export function pemStore(kind: 'keystore' | 'truststore', path: string): Settings {
  return { [`ssl.${kind}.type`]: 'PEM', [`ssl.${kind}.location`]: path };
}

/** A client that trusts any server, and shows these certificates. */
export function showing(...chain: readonly Identity[]): Attempt {
  const own = chain[0] === undefined ? {} : { key: chain[0].key, cert: chain.map(({ cert }) => cert).join('') };
  return { tls: { rejectUnauthorized: false, ...own } };
}
