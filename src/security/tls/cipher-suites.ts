/** A cipher suite of TLS 1.2 in its standard name, which Java uses. */
const STANDARD_NAME = /^(?:TLS|SSL)_(\w+?)_WITH_(\w+)$/;
/** Java lists this signal among its suites. */
const RENEGOTIATION_SIGNAL = 'TLS_EMPTY_RENEGOTIATION_INFO_SCSV';

/** What ssl.cipher.suites allows, in OpenSSL's names. */
export interface CipherSuites {
  readonly ofTls12: readonly string[];
  readonly ofTls13: readonly string[];
  /** As they were given. */
  readonly unsupported: readonly string[];
  /** A list for OpenSSL says nothing about TLS 1.3 unless it names suites of it; one for Java names all that are allowed. */
  readonly isForJava: boolean;
}

/** Sorts suites in Java's or OpenSSL's names by the version of TLS. */
export function readCipherSuites(given: readonly string[]): CipherSuites {
  const known = new Set(process.getBuiltinModule('node:tls').getCiphers());
  const [ofTls12, ofTls13, unsupported]: [string[], string[], string[]] = [[], [], []];
  for (const name of given.flatMap((each) => each.split(':'))) {
    if (name === RENEGOTIATION_SIGNAL) continue;
    const translated = opensslName(name);
    // Such as HIGH or !SHA1: they stand for several suites.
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
