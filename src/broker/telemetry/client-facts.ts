import type { RequestContext } from '../../api/index.ts';
import type { Uuid } from '../../base/index.ts';

/** The attributes by which a subscription can select clients, under Kafka's names. */
export interface ClientFacts {
  readonly client_instance_id: Uuid;
  readonly client_id: string;
  readonly client_software_name: string;
  readonly client_software_version: string;
  readonly client_source_address: string;
  readonly client_source_port: string;
}

export function factsOf(context: RequestContext, instanceId: Uuid): ClientFacts {
  return {
    client_instance_id: instanceId,
    client_id: context.clientId,
    client_software_name: context.clientSoftwareName,
    client_software_version: context.clientSoftwareVersion,
    client_source_address: context.clientHost,
    // A connection id ends with the client's port and the number of the connection.
    client_source_port: /:(\d+)-\d+$/.exec(context.connectionId)?.[1] ?? '',
  };
}
