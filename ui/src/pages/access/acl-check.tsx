import { useState } from 'preact/hooks';
import type { AccessCheck } from '../../../../src/web/console/responses.ts';
import { Badge, Dialog, Field, Notice, Select } from '../../components/index.ts';
import { useLoad, useSettled } from '../../load.ts';
import { withQuery } from '../../request.ts';
import { KINDS, type Kind, OPERATIONS } from './acl-kinds.ts';

/** Dialog that checks whether a user may perform an operation. */
export function CheckAccess({ onClose }: { onClose: () => void }) {
  const [principal, setPrincipal] = useState('');
  const [resourceType, setType] = useState<Kind>('Topic');
  const [operation, setOperation] = useState<string>('Read');
  const [resourceName, setName] = useState('');
  const [host, setHost] = useState('');
  const hasName = resourceType !== 'Cluster';
  const isComplete = principal !== '' && (!hasName || resourceName !== '');
  const path = withQuery('_api/access/acls/check', {
    principal: principal.trim(),
    operation,
    resourceType,
    resourceName: resourceName.trim(),
    host: host.trim(),
  });
  const settled = useSettled(path);
  const operations: readonly string[] = OPERATIONS[resourceType];
  const choose = (kind: Kind): void => {
    setType(kind);
    setOperation(OPERATIONS[kind][0]);
  };
  return (
    <Dialog title="Check access" onClose={onClose}>
      <form onSubmit={(event) => event.preventDefault()}>
        <Field label="User" value={principal} onInput={setPrincipal} />
        <div class="fields">
          <Select label="Resource" value={resourceType} options={KINDS} onChange={choose} />
          <Select
            label="Operation"
            value={operation}
            options={operations.filter((each) => each !== 'All').map((each) => [each, each] as const)}
            onChange={setOperation}
          />
        </div>
        {hasName && <Field label="Name" value={resourceName} onInput={setName} />}
        <Field label="IP address of the client" value={host} onInput={setHost} placeholder="any" />
        <div class="verdict" role="status">
          {/* The key prevents showing the response to an earlier request. */}
          {isComplete && settled === path && <Answer key={path} path={path} />}
        </div>
      </form>
    </Dialog>
  );
}

function Answer({ path }: { path: string }) {
  const { data, error } = useLoad<AccessCheck>(path);
  if (error !== undefined) return <Notice tone="bad">{error.message}</Notice>;
  if (data === undefined) return null;
  return (
    <>
      <p>
        <Badge tone={data.isAllowed ? 'good' : 'bad'}>{data.isAllowed ? 'allowed' : 'denied'}</Badge> {data.sentence}
      </p>
      {data.acl !== null && <p>Deciding ACL: {data.acl.sentence}</p>}
      {data.exceptions.map(({ sentence }) => (
        <p key={sentence} class="warning">
          Exception: {sentence}
        </p>
      ))}
    </>
  );
}
