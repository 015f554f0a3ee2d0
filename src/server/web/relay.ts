import type { NodeRequests } from '../../api/index.ts';
import { fetchApi } from '../../protocol/generated/fetch.ts';
import { listOffsetsApi } from '../../protocol/generated/list-offsets.ts';
import { metadataApi } from '../../protocol/generated/metadata.ts';
import { type Api, Writer } from '../../protocol/index.ts';
import type { NodeQuestions } from '../../web/api/index.ts';

/** Request timeout; shorter than the web process's own timeout. */
const TIMEOUT_MS = 8_000;
const APIS = { Metadata: metadataApi, Fetch: fetchApi, ListOffsets: listOffsetsApi };

/** Sends a read of the web process to a node. Returns the response in Base64, because the channel carries JSON. */
export async function relay(
  requests: NodeRequests,
  { nodeId, api: name, version, request }: NodeQuestions['relay']['parameter'],
): Promise<string> {
  const api = APIS[name] as Api;
  const response = await requests.send(nodeId, api, version, request, TIMEOUT_MS);
  const writer = new Writer();
  api.writeResponse(writer, response, version);
  return writer.takeBuffer().toString('base64');
}
