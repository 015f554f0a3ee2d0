/** An intended difference from Apache Kafka. */
export interface Difference {
  /** Matches `SETUP: CLIENT: OUR OUTCOME`. */
  readonly outcomes: RegExp;
  /** Begins a row of the table in docs/differences.md; docs/internals/security.md has the reason. */
  readonly row: string;
}

export const differences: readonly Difference[] = [
  {
    outcomes: /^one PKCS#12 file of OpenSSL as both stores: of the server's authority: User:/,
    row: 'A PKCS#12 trust store',
  },
  { outcomes: /^rules: .*: older types of strings: User:/, row: 'A name with characters beyond ASCII' },
  { outcomes: /^mechanisms: PLAIN.*: a user of SCRAM with PLAIN: User:max$/, row: 'A user of the cluster' },
  {
    outcomes: /^JAAS file: a setting without the mechanism: (ida: refused|eve: User:eve)$/,
    row: '`sasl.jaas.config` without',
  },
  {
    outcomes: /^ACL host: "(::1|::ffff:127.0.0.2)", (allowed|denied): (::1|127.0.0.2): \2$/,
    row: 'An ACL for another spelling',
  },
  { outcomes: /^ACL host: "localhost", \w+: the ACL: error 42$/, row: 'An ACL for a host name' },
];
