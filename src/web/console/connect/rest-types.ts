// Responses of Connect's REST API, from org.apache.kafka.connect.runtime.rest.entities. Only the fields that are used.

export type ConnectorConfig = Readonly<Record<string, string>>;

export interface ServerInfo {
  readonly version: string;
  readonly kafka_cluster_id: string;
}

export interface ConnectorInfo {
  readonly config: ConnectorConfig;
  /** sink, source or unknown. */
  readonly type: string;
}

export interface InstanceState {
  /** UNASSIGNED, RUNNING, PAUSED, STOPPED, RESTARTING or FAILED. */
  readonly state: string;
  readonly worker_id: string | null;
  readonly trace?: string;
}

export interface ConnectorStateInfo {
  readonly connector: InstanceState;
  readonly tasks: readonly (InstanceState & { readonly id: number })[];
}

export interface PluginInfo {
  readonly class: string;
  readonly type: string;
}

export interface ConfigKeyInfo {
  readonly name: string;
  /** The setting's type in upper case, such as PASSWORD. */
  readonly type: string;
  readonly required: boolean;
  readonly default_value: string | null;
  readonly documentation: string | null;
}

export interface ConfigInfos {
  readonly configs: readonly {
    readonly definition: ConfigKeyInfo | null;
    /** References to config providers are resolved in `value`. */
    readonly value: { readonly name: string; readonly value: string | null; readonly errors: readonly string[] } | null;
  }[];
}
