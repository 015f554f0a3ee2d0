import type { ConnectionOptions } from 'node:tls';
import type { Certificates } from './certificates.ts';
import { crossed, mapValues, type SetupGroup } from './setup.ts';

const HOSTS = [
  '*',
  '127.0.0.2',
  '127.0.0.0/8',
  '127.0.0.2/31',
  '127.0.0.130/25',
  '0.0.0.0/0',
  '10.0.0.0/8',
  '127.0.0.0/33',
  '0:0:0:0:0:0:0:1',
  '::1',
  '::ffff:127.0.0.2',
  '::1/128',
  '::/0',
  'fd00::/8',
  'localhost',
  '',
];
const SOURCES = ['127.0.0.1', '127.0.0.2', '127.0.0.3', '127.0.0.200', '::1'];

/** Hosts of ACLs, with clients from several addresses of the loopback interface. */
export function hostSetups({ keyStore, trustStore, clients }: Certificates): SetupGroup {
  const sources = Object.fromEntries(SOURCES.map((each) => [each, each]));
  const hosts = Object.fromEntries(HOSTS.map((each) => [`"${each}"`, each]));
  return {
    name: 'ACLs',
    settings: {
      ...keyStore,
      ...trustStore,
      'ssl.client.auth': 'required',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
    },
    setups: crossed(hosts, { allowed: true, denied: false }).map(([name, host, allows], index) => ({
      name: `ACL host: ${name}`,
      listener: 'CLIENTS',
      protocol: 'SSL',
      settings: {},
      acls: allows
        ? [{ host, allows }]
        : [
            { host: '*', allows: true },
            { host, allows },
          ],
      clients: mapValues(sources, (localAddress) => ({
        tls: { ...clients['of the root'].tls, localAddress } as ConnectionOptions,
        host: localAddress.includes(':') ? '::1' : '127.0.0.1',
        topic: `topic-${index}`,
      })),
    })),
  };
}
