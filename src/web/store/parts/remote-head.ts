import { DamagedStoreError, dataAtIn, type Head, headIn } from './part-file.ts';

/** The assumed size of a description. */
export const DESCRIPTION_BYTES = 32_768;

/** The head of a part that is not on this node. `read` gives up to so many of its first bytes. Undefined if it is damaged. */
export async function remoteHead(read: (length: number) => Promise<Uint8Array>): Promise<Head | undefined> {
  const readBuffer = async (length: number): Promise<Buffer> => Buffer.from(await read(length));
  let bytes = await readBuffer(DESCRIPTION_BYTES);
  if (bytes.length === DESCRIPTION_BYTES && dataAtIn(bytes) > bytes.length) bytes = await readBuffer(dataAtIn(bytes));
  try {
    return headIn(bytes, 'the part');
  } catch (error) {
    if (error instanceof DamagedStoreError) return undefined;
    throw error;
  }
}
