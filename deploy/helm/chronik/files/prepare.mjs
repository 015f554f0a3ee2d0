// Runs before each node, and writes the settings that differ from pod to pod into files that the node reads.
import { readFileSync, writeFileSync } from 'node:fs';

const { POD_INDEX, NODE_NAME, ZONE_LABEL, EXTERNAL_ADDRESSES, KUBERNETES_SERVICE_HOST, KUBERNETES_SERVICE_PORT } =
  process.env;

if (EXTERNAL_ADDRESSES) writeFileSync('/pod/listeners', `EXTERNAL://${EXTERNAL_ADDRESSES.split(',')[POD_INDEX]}`);

if (ZONE_LABEL) {
  const host = KUBERNETES_SERVICE_HOST.includes(':') ? `[${KUBERNETES_SERVICE_HOST}]` : KUBERNETES_SERVICE_HOST;
  const headers = { authorization: `Bearer ${readFileSync('/api/token', 'utf8')}` };
  const answer = await fetch(`https://${host}:${KUBERNETES_SERVICE_PORT}/api/v1/nodes/${NODE_NAME}`, { headers });
  if (!answer.ok) throw new Error(`cannot read the labels of the machine ${NODE_NAME}: ${await answer.text()}`);
  const zone = (await answer.json()).metadata.labels?.[ZONE_LABEL];
  if (!zone) throw new Error(`the machine ${NODE_NAME} has no label ${ZONE_LABEL}: add it, or change zones.label`);
  writeFileSync('/pod/rack', zone);
}
