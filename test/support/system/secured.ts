import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { AclOperation, AclResource, CLUSTER_RESOURCE } from '../../../src/api/index.ts';
import {
  BrokerConnection,
  type ConnectionSecurity,
  changePasswords,
  connectionSecurity,
  createAcls,
  KafkaClient,
} from '../../../src/client/index.ts';
import { readProperties } from '../../../src/config/index.ts';
import { metadataApi } from '../../../src/protocol/generated/metadata.ts';
import { AclPermission, type AclRule, PatternType, secureNode } from '../../../src/security/index.ts';
import type { Description } from './describe.ts';

const USER = 'load';
const PASSWORD = 'of the load';
const CLIENT_ID = 'compat-probe';

/** A cluster of Chronik where everyone encrypts and logs in, nodes show certificates, and ACLs decide. */
export class Secured {
  /** For each node. */
  readonly settings: Readonly<Record<string, string>>;
  /** For the programs of clients. */
  readonly environment: Readonly<Record<string, string>>;
  /** The login of the super user. */
  readonly admin: ConnectionSecurity;

  private constructor(folder: string, admin: ConnectionSecurity) {
    this.settings = { secure: folder };
    this.environment = {
      COMPAT_AUTHORITY: join(folder, 'authority.pem'),
      COMPAT_USER: USER,
      COMPAT_PASSWORD: PASSWORD,
    };
    this.admin = admin;
  }

  /** Creates the certificates in a new folder. `hosts`: of all nodes. */
  static async create(folder: string, hosts: readonly string[]): Promise<Secured> {
    await secureNode(folder, folder, ['localhost', '127.0.0.1', ...hosts]);
    const settings = readProperties(readFileSync(join(folder, 'admin.properties'), 'utf8'));
    const admin = connectionSecurity(new Map(settings.map(({ name, value }) => [name, value])), readFileSync);
    return new Secured(folder, admin);
  }

  /** Lets clients in: a user with a password for SCRAM, who may only do what ACLs say. */
  async createUser(host: string, port: number): Promise<void> {
    const kafka = new KafkaClient([{ host, port, security: this.admin }], CLIENT_ID);
    const allow = { principal: `User:${USER}`, host: '*', permission: AclPermission.Allow };
    const all = (resourceType: AclResource, resourceName = '*'): AclRule => {
      return { ...allow, resourceType, resourceName, patternType: PatternType.Literal, operation: AclOperation.All };
    };
    try {
      await changePasswords(kafka, USER, PASSWORD);
      await createAcls(kafka, [
        all(AclResource.Topic),
        all(AclResource.Group),
        all(AclResource.TransactionalId),
        all(AclResource.Cluster, CLUSTER_RESOURCE),
      ]);
    } finally {
      kafka.close();
    }
  }

  /** What `describe` does for clusters that are open. */
  async describe(host: string, port: number, timeoutMs = 1_000): Promise<Description | undefined> {
    const signal = AbortSignal.timeout(timeoutMs);
    let connection: BrokerConnection | undefined;
    try {
      connection = await BrokerConnection.open({ host, port }, { clientId: CLIENT_ID, security: this.admin, signal });
      const late = new Promise<never>((_, reject) => {
        signal.addEventListener('abort', () => reject(new Error('no answer in time')));
      });
      const answer = await Promise.race([connection.ask(metadataApi, { topics: null }), late]);
      const topics = answer.topics.map(({ name, partitions }) => {
        const described = partitions
          .map(({ errorCode, partitionIndex, leaderId, replicaNodes, isrNodes }) => {
            return {
              error: errorCode,
              partition: partitionIndex,
              leader: leaderId,
              replicas: replicaNodes,
              inSync: isrNodes,
            };
          })
          .toSorted((a, b) => a.partition - b.partition);
        return [name ?? '', described] as const;
      });
      const brokers = answer.brokers.map(({ nodeId, ...broker }) => ({ id: nodeId, ...broker }));
      return { brokers, controller: answer.controllerId, topics: new Map(topics) };
    } catch {
      return undefined;
    } finally {
      connection?.close();
    }
  }
}
