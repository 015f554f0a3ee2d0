// The types of PostgreSQL that results and parameters have, and DuckDB's types that correspond to them.

interface Scalar {
  readonly oid: number;
  readonly arrayOid: number;
  /** DuckDB's types whose values it holds. Parameters get the first one. */
  readonly holds: readonly string[];
  /** In bytes, if it is fixed. */
  readonly size?: number;
}

const SCALARS = {
  bool: { oid: 16, arrayOid: 1000, size: 1, holds: ['BOOLEAN'] },
  int2: { oid: 21, arrayOid: 1005, size: 2, holds: ['SMALLINT', 'TINYINT', 'UTINYINT'] },
  int4: { oid: 23, arrayOid: 1007, size: 4, holds: ['INTEGER', 'USMALLINT'] },
  int8: { oid: 20, arrayOid: 1016, size: 8, holds: ['BIGINT', 'UINTEGER'] },
  float4: { oid: 700, arrayOid: 1021, size: 4, holds: ['FLOAT'] },
  float8: { oid: 701, arrayOid: 1022, size: 8, holds: ['DOUBLE'] },
  numeric: { oid: 1700, arrayOid: 1231, holds: ['DECIMAL', 'HUGEINT', 'UBIGINT', 'UHUGEINT', 'BIGNUM'] },
  text: { oid: 25, arrayOid: 1009, holds: ['VARCHAR'] },
  bytea: { oid: 17, arrayOid: 1001, holds: ['BLOB'] },
  json: { oid: 114, arrayOid: 199, holds: ['JSON'] },
  date: { oid: 1082, arrayOid: 1182, size: 4, holds: ['DATE'] },
  time: { oid: 1083, arrayOid: 1183, size: 8, holds: ['TIME'] },
  timestamp: {
    oid: 1114,
    arrayOid: 1115,
    size: 8,
    holds: ['TIMESTAMP', 'TIMESTAMP_S', 'TIMESTAMP_MS', 'TIMESTAMP_NS'],
  },
  timestamptz: { oid: 1184, arrayOid: 1185, size: 8, holds: ['TIMESTAMP WITH TIME ZONE'] },
  interval: { oid: 1186, arrayOid: 1187, size: 16, holds: ['INTERVAL'] },
  uuid: { oid: 2950, arrayOid: 2951, size: 16, holds: ['UUID'] },
  // Only parameters have these.
  varchar: { oid: 1043, arrayOid: 1015, holds: ['VARCHAR'] },
  bpchar: { oid: 1042, arrayOid: 1014, holds: ['VARCHAR'] },
  name: { oid: 19, arrayOid: 1003, holds: ['VARCHAR'] },
  jsonb: { oid: 3802, arrayOid: 3807, holds: ['JSON'] },
} as const satisfies Record<string, Scalar>;

export type ScalarName = keyof typeof SCALARS;

export interface PostgresType {
  readonly scalar: ScalarName;
  readonly isArray: boolean;
  readonly oid: number;
  /** In bytes; -1 if it varies. */
  readonly size: number;
  /** Precision and scale of a decimal, as in pg_attribute.atttypmod; otherwise -1. */
  readonly modifier: number;
  /** DuckDB's type for a parameter, or for its items. */
  readonly own: string;
}

const NAMES = Object.keys(SCALARS) as ScalarName[];

export function postgresType(scalar: ScalarName, isArray = false, modifier = -1): PostgresType {
  const { oid, arrayOid, size = -1, holds }: Scalar = SCALARS[scalar];
  return { scalar, isArray, oid: isArray ? arrayOid : oid, size: isArray ? -1 : size, modifier, own: holds[0]! };
}

const BY_OID = new Map(
  NAMES.flatMap((name) => [postgresType(name), postgresType(name, true)]).map((type) => [type.oid, type]),
);

export function typeOfOid(oid: number): PostgresType | undefined {
  return BY_OID.get(oid);
}

/** The scales for numerics whose own scale varies: the usual one, then those for small and for large numbers. */
export const VARYING_SCALES = { usual: 19, fraction: 31, whole: 11 } as const;
/** The only field of a struct that holds the text of a numeric. */
export const EXACT_NUMERIC = 'chronik_numeric';

export function isVaryingScale(name: string): boolean {
  return Object.values(VARYING_SCALES).some((scale) => name === `DECIMAL(38,${scale})`);
}

/** The type for one of DuckDB's, such as `BIGINT[]`. Lists of scalars are arrays, and other nested values are JSON. */
export function typeFor(name: string): PostgresType {
  const item = name.replace(/\[\d*\]$/, '');
  const isArray = item !== name;
  if (isVaryingScale(item) || name.replaceAll('"', '') === `STRUCT(${EXACT_NUMERIC} VARCHAR)`)
    return postgresType('numeric', isArray);
  if (/^(STRUCT|TUPLE|MAP|UNION|JSON)\b|\]$/.test(item)) return postgresType('json');
  const [, precision, scale] = /^DECIMAL\((\d+), ?(\d+)\)$/.exec(item) ?? [];
  if (precision !== undefined) return postgresType('numeric', isArray, (Number(precision) << 16) + Number(scale) + 4);
  return postgresType(NAMES.find((each) => (SCALARS[each] as Scalar).holds.includes(item)) ?? 'text', isArray);
}
