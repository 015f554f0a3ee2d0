import { HttpError, strictText } from '../../base/index.ts';
import type { CsvFile, CsvOptions } from '../../json-records/index.ts';
import { CommandError } from '../failure.ts';

/** The whole input is kept in memory, because the type of a column follows from all its cells. */
const CSV_BYTES_MAX = 500 * 1024 * 1024;

/** Reads and checks all of the input. Throws CommandError. */
export async function readCsvInput(
  input: AsyncIterable<Buffer>,
  encoding: string,
  options: CsvOptions,
): Promise<CsvFile> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of input) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > CSV_BYTES_MAX)
      throw new CommandError('CSV may have 500 MB: split the file, with the heading in each part');
  }
  const { readCsv } = await import('../../json-records/index.ts');
  const asCommand = (text: string): string => text.replace(/the option (?=\w)/g, '--');
  try {
    const file = await readCsv(asUtf8(Buffer.concat(chunks.splice(0)), encoding), options);
    return { ...file, warnings: file.warnings.map(asCommand) };
  } catch (error) {
    throw error instanceof HttpError ? new CommandError(asCommand(error.message)) : error;
  }
}

function asUtf8(bytes: Buffer, encoding: string): Buffer {
  try {
    return Buffer.from(strictText(bytes, encoding));
  } catch (error) {
    throw new CommandError(`${(error as Error).message}, or name its encoding, as in --encoding windows-1252`);
  }
}
