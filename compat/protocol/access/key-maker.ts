import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export const STORE_PASSWORD = 'changeit';

/** A key with its certificate, in PEM. */
export interface Identity {
  readonly key: string;
  readonly cert: string;
  readonly keyFile: string;
  readonly certFile: string;
}

interface CertificateOptions {
  /** Default: it signs itself. */
  readonly issuer?: Identity;
  readonly isAuthority?: boolean;
  readonly rsa?: boolean;
  readonly isExpired?: boolean;
  /** Extended key usage. */
  readonly usage?: string;
  /** Which types of strings OpenSSL may use in names. */
  readonly strings?: string;
}

/** Creates keys, certificates and stores in a folder, with the programs that people use for that: openssl and keytool. */
export class KeyMaker {
  readonly #folder: string;
  #count = 0;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Returns the path of a new file. */
  file(content?: string): string {
    const path = join(this.#folder, `file-${++this.#count}`);
    if (content !== undefined) writeFileSync(path, content);
    return path;
  }

  /** `subject` as OpenSSL takes it: /O=Example/CN=shop. */
  certificate(
    subject: string,
    { issuer, isAuthority, rsa, isExpired, usage, strings }: CertificateOptions = {},
  ): Identity {
    const [keyFile, certFile] = [this.file(), this.file()];
    const extensions = isAuthority
      ? ['basicConstraints=critical,CA:TRUE', 'keyUsage=keyCertSign']
      : ['subjectAltName=IP:127.0.0.1', ...(usage === undefined ? [] : [`extendedKeyUsage=${usage}`])];
    const config = this.file(`[req]\ndistinguished_name=dn\nstring_mask=${strings ?? 'utf8only'}\n[dn]\n`);
    const request = ['req', '-config', config, '-utf8', '-nodes', '-subj', subject, '-keyout', keyFile];
    request.push(...(rsa ? ['-newkey', 'rsa:2048'] : ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256']));
    const signing = [
      ...(issuer === undefined ? [] : ['-CA', issuer.certFile, '-CAkey', issuer.keyFile]),
      '-out',
      certFile,
    ];
    if (isExpired)
      run('openssl', 'x509', '-req', '-in', this.file(run('openssl', ...request, '-new')), '-days', '-1', ...signing);
    else
      run(
        'openssl',
        ...request,
        '-x509',
        '-days',
        '90',
        ...extensions.flatMap((each) => ['-addext', each]),
        ...signing,
      );
    return { key: readFileSync(keyFile, 'utf8'), cert: readFileSync(certFile, 'utf8'), keyFile, certFile };
  }

  /** The key in PKCS#8 with a password, in the cipher that Java reads. */
  encryptedKey({ keyFile }: Identity, password: string): string {
    return run('openssl', 'pkcs8', '-topk8', '-v1', 'PBE-SHA1-3DES', '-in', keyFile, '-passout', `pass:${password}`);
  }

  /** A PKCS#12 file by OpenSSL, with the key of the first certificate. */
  pkcs12(chain: readonly Identity[], ...options: readonly string[]): string {
    const [path, certificates] = [this.file(), this.file(chain.map(({ cert }) => cert).join(''))];
    const content = [
      '-name',
      'own',
      '-in',
      certificates,
      ...(options.includes('-nokeys') ? [] : ['-inkey', chain[0]!.keyFile]),
    ];
    run('openssl', 'pkcs12', '-export', ...content, '-passout', `pass:${STORE_PASSWORD}`, '-out', path, ...options);
    return path;
  }

  /** Has keytool copy the key of a PKCS#12 file into a new store. */
  converted(pkcs12: string, type: string, ...options: readonly string[]): string {
    const path = this.file();
    const source = ['-srckeystore', pkcs12, '-srcstorepass', STORE_PASSWORD, '-srcalias', 'own'];
    keytool(
      '-importkeystore',
      ...source,
      '-destkeystore',
      path,
      '-deststoretype',
      type,
      '-deststorepass',
      STORE_PASSWORD,
      ...options,
    );
    return path;
  }

  /** Has keytool add a trusted certificate to a store. */
  trusting(path: string, type: string, { certFile }: Identity, ...options: readonly string[]): string {
    const store = ['-keystore', path, '-storetype', type, '-storepass', STORE_PASSWORD];
    keytool('-importcert', '-alias', `trusted-${++this.#count}`, '-file', certFile, ...store, ...options);
    return path;
  }
}

function keytool(...parameters: readonly string[]): void {
  run('keytool', '-J-XX:TieredStopAtLevel=1', '-noprompt', ...parameters);
}

function run(program: string, ...parameters: readonly string[]): string {
  return execFileSync(program, parameters, { encoding: 'utf8', stdio: 'pipe' });
}
