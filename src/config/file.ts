import { extname } from 'node:path';
import { formatAddress } from '../base/index.ts';
import { parseHostPort } from './addresses.ts';
import { decodeText } from './file-text.ts';
import { readKafkaProperties } from './kafka-properties.ts';
import { ConfigError, canonicalName, findSetting } from './names.ts';
import { type Assignment, assign } from './sources.ts';
import { isTable, readToml, type TomlEntry } from './toml.ts';

/** The content of a configuration file. */
export interface FileSettings {
  readonly assignments: readonly Assignment[];
  /** One line for each entry that has no effect here. */
  readonly warnings: readonly string[];
  /** Whether the file is Kafka's server.properties. */
  readonly isKafka: boolean;
  /** The label of zookeeper.connect, if that is set. */
  readonly zooKeeper?: string | undefined;
}

/**
 * Reads a TOML file or Kafka's server.properties. The extension decides which of them it is, or else the content.
 * Throws ConfigError.
 */
export function readFileSettings(bytes: Uint8Array, file: string): FileSettings {
  const extension = extname(file).toLowerCase();
  const text = decodeText(bytes, file);
  if (extension === '.properties' || (extension !== '.toml' && looksLikeProperties(text))) {
    return { ...readKafkaProperties(text, file), isKafka: true };
  }
  const entries = readToml(text, file);
  const warnings = entries.flatMap((entry) => unknownPeerFields(entry, file));
  return { assignments: entries.map((entry) => assignEntry(entry, file)), warnings, isKafka: false };
}

/**
 * Whether a known setting has an unquoted text as its value, which TOML does not allow, and no line is a TOML table
 * header.
 */
function looksLikeProperties(text: string): boolean {
  const lines = text.split(/\r?\n/).map((line) => line.trim());
  if (lines.some((line) => /^\[.*\]$/.test(line))) return false;
  return lines.some((line) => {
    const [, name = '', value = ''] = /^([\w.]+)\s*=\s*([A-Za-z/].*)$/.exec(line) ?? [];
    return name.includes('.') && findSetting(name) !== undefined && !/^(true|false|inf|nan)\b/.test(value);
  });
}

function assignEntry({ name, value, line }: TomlEntry, file: string): Assignment {
  const label = `${name} in ${file}, line ${line}`;
  const same = (spelled: string): string => spelled;
  if (!Array.isArray(value)) {
    // TOML parses a date without quotes as a date, not as text.
    return assign(name, value instanceof Date ? value.toISOString() : String(value), label, same);
  }
  if (!value.some(isTable)) return assign(name, joinedItems(name, value.map(String), label), label, same);
  return assign('raft.peers', peersFromTables(value, label), label, same);
}

/** The lists whose items are free text. In the others, a comma inside an item can only be meant as a separator. */
const FREE_TEXT_LISTS = ['schema.registry.users', 'console.oidc.required.claims'];

/**
 * Converts an array to the text of a setting. Throws ConfigError for an item that splitting that text would change;
 * the message does not show the item, which may be a password.
 */
function joinedItems(name: string, items: readonly string[], label: string): string {
  const setting = findSetting(name)?.name ?? name;
  if (setting === 'super.users') return items.join(';');
  const changed = items.findIndex((item) => item.includes(',') || item !== item.trim());
  if (changed >= 0 && FREE_TEXT_LISTS.includes(setting))
    throw new ConfigError(
      `Invalid value for ${label}: item ${changed + 1} has a comma, or a blank at one end, which this list cannot keep. Remove it.`,
    );
  return items.join(',');
}

const PEER_FIELDS = ['id', 'host', 'kafka.port', 'raft.port', 'raft', 'kafka'];

function unknownPeerFields({ value, line }: TomlEntry, file: string): readonly string[] {
  const tables = Array.isArray(value) ? value.filter(isTable) : [];
  const unknown = new Set(tables.flatMap(Object.keys).filter((key) => !PEER_FIELDS.includes(canonicalName(key))));
  return [...unknown].map(
    (key) =>
      `${key} of the peers in ${file}, line ${line}, has no effect: they have id, host, kafka_port and raft_port.`,
  );
}

/**
 * Converts `[[peers]]` tables to the format of raft.peers. A table has id, host, kafka_port and raft_port, or raft =
 * "host:port" and kafka = "host:port". Throws ConfigError.
 */
function peersFromTables(tables: readonly unknown[], label: string): string {
  const spelled = tables.map((table, position) => {
    const fields = new Map(
      Object.entries(isTable(table) ? table : {}).map(([key, value]) => [canonicalName(key), String(value)] as const),
    );
    const raft = fields.has('raft') ? parseHostPort(fields.get('raft')!, `raft of ${label}`) : undefined;
    const kafka = fields.has('kafka') ? parseHostPort(fields.get('kafka')!, `kafka of ${label}`) : undefined;
    const host = fields.get('host')?.replaceAll(/[[\]]/g, '') ?? raft?.host;
    const raftPort = fields.get('raft.port') ?? raft?.port;
    if (host === undefined || raftPort === undefined) {
      throw new ConfigError(`Invalid value for ${label}: each peer needs host and raft_port (and id, kafka_port).`);
    }
    const kafkaPort = fields.get('kafka.port') ?? kafka?.port;
    const address = formatAddress(host, raftPort);
    return `${fields.get('id') ?? position + 1}@${address}${kafkaPort === undefined ? '' : `:${kafkaPort}`}`;
  });
  return spelled.join(',');
}
