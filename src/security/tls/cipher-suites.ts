/** A cipher suite of TLS 1.2 in its standard name, which Java uses. */
const STANDARD_NAME = /^(?:TLS|SSL)_(\w+?)_WITH_(\w+)$/;
/** Java lists this signal among its suites. */
const RENEGOTIATION_SIGNAL = 'TLS_EMPTY_RENEGOTIATION_INFO_SCSV';

/** The suites that ssl.cipher.suites allows, with OpenSSL's names. */
export interface CipherSuites {
  readonly ofTls12: readonly string[];
  readonly ofTls13: readonly string[];
  /** Unsupported suites, spelled as configured. */
  readonly unsupported: readonly string[];
  /**
   * The list uses Java's names, and so is exhaustive. An OpenSSL list restricts TLS 1.3 only if it names such suites.
   */
  readonly isForJava: boolean;
}

/** Groups suites, given with Java's or OpenSSL's names, by TLS version. */
export function readCipherSuites(given: readonly string[]): CipherSuites {
  const known = new Set(process.getBuiltinModule('node:tls').getCiphers());
  const [ofTls12, ofTls13, unsupported]: [string[], string[], string[]] = [[], [], []];
  for (const name of given.flatMap((each) => each.split(':'))) {
    if (name === RENEGOTIATION_SIGNAL) continue;
    const translated = opensslName(name);
    // Expressions such as HIGH or !SHA1 stand for several suites.
    const isExpression = !/[-_]/.test(name) || /^[!+@-]|\+/.test(name);
    if (!isExpression && !known.has(translated.toLowerCase())) unsupported.push(name);
    else (translated.startsWith('TLS_') ? ofTls13 : ofTls12).push(translated);
  }
  return { ofTls12, ofTls13, unsupported, isForJava: given.some((name) => /^(TLS|SSL)_/.test(name)) };
}

/** TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA is ECDHE-RSA-AES128-SHA. */
function opensslName(name: string): string {
  const [, exchange, cipher] = STANDARD_NAME.exec(name) ?? [];
  if (exchange === undefined || cipher === undefined) return name;
  const short = cipher.replace('AES_', 'AES').replace('_CBC', '').replace('POLY1305_SHA256', 'POLY1305');
  return (exchange === 'RSA' ? short : `${exchange}_${short}`).replaceAll('_', '-');
}
