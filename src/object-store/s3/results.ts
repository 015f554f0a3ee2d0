import { Readable } from 'node:stream';

export interface HttpResponse {
  statusCode: number;
  body: Readable;
}

/** A store may send the status 200 of these before it has done the work. */
const WITH_RESULT = new Set([
  'CompleteMultipartUploadCommand',
  'CopyObjectCommand',
  'DeleteObjectsCommand',
  'ListObjectsV2Command',
]);

/**
 * Makes a response with the status 200 fail if its body is an error, or ends before the result. The client notices only
 * an empty body, and an error without white space after it. The name and the fields of a result are not checked,
 * because they differ between stores.
 */
export async function checkResult(command: string, response: HttpResponse): Promise<void> {
  if (response.statusCode !== 200 || command === 'GetObjectCommand') return;
  const bytes = Buffer.concat(await response.body.toArray());
  response.body = Readable.from([bytes]);
  const text = bytes.toString().trimEnd();
  const [tag, root] = /<([\w:]+)[^<>]*>/.exec(text) ?? [];
  if (root === 'Error') {
    // The client then reads the error's code.
    response.statusCode = 503;
    return;
  }
  // A quiet deletion has nothing to report.
  if (!WITH_RESULT.has(command) || (command === 'DeleteObjectsCommand' && bytes.length === 0)) return;
  if (root?.toLowerCase() === 'html') throw new Error('it sends a web page');
  if (tag?.endsWith('/>') === true || (root !== undefined && text.includes(`</${root}`))) return;
  throw Object.assign(new Error('The response ends before its result.'), { name: 'IncompleteResult' });
}
