import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createAuthority, issueCertificate } from '../../../src/security/setup/certificates.ts';

/** A new authority, whose certificate is in `file`. Its certificates are for 127.0.0.1; `file` has each with its key. */
export async function newAuthority(folder: string, name: string) {
  const authority = await createAuthority(name);
  const write = async (base: string, text: string): Promise<string> => {
    const path = join(folder, `${base}.pem`);
    await writeFile(path, text);
    return path;
  };
  return {
    ca: authority.certificate,
    file: await write(name, authority.certificate),
    async issue(owner: string) {
      const { key, certificate: cert } = await issueCertificate(authority, owner, ['127.0.0.1']);
      return { key, cert, file: await write(`${name}-${owner}`, key + cert) };
    },
  };
}
