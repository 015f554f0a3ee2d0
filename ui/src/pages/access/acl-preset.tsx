import { useState } from 'preact/hooks';
import { ChangeDialog, Checkbox, Field, Select } from '../../components/index.ts';

const PRESETS = [
  ['consumer', 'Consumer: reads topics in a group'],
  ['producer', 'Producer: writes to topics'],
  ['console-reader', 'Console reader: sees topics and groups'],
] as const;
type Preset = (typeof PRESETS)[number][0];

/** All ACLs that a typical client needs, in one step. */
export function GrantPreset({ onClose, onDone }: { onClose: () => void; onDone: () => void }) {
  const [principal, setPrincipal] = useState('');
  const [preset, setPreset] = useState<Preset>('consumer');
  const [topics, setTopics] = useState('');
  const [groups, setGroups] = useState('');
  const [ids, setIds] = useState('');
  const [isPrefixed, setPrefixed] = useState(false);
  const [hasSchemas, setSchemas] = useState(false);
  const [hasCluster, setCluster] = useState(false);
  const isProducer = preset === 'producer';
  const body = {
    principal: principal.trim(),
    preset,
    topics: namesIn(topics),
    groups: isProducer ? [] : namesIn(groups),
    transactionalIds: isProducer ? namesIn(ids) : [],
    isPrefixed,
    hasSchemas,
    hasCluster: preset === 'console-reader' && hasCluster,
  };
  return (
    <ChangeDialog
      title="Grant access"
      method="POST"
      path="_api/access/acls/presets"
      body={body}
      isComplete={body.principal !== '' && body.topics.length > 0 && (preset !== 'consumer' || body.groups.length > 0)}
      action="Create ACLs"
      done="Created the ACLs"
      onClose={onClose}
      onDone={onDone}
    >
      <Field label="User" value={principal} onInput={setPrincipal} />
      <Select label="Preset" value={preset} options={PRESETS} onChange={setPreset} />
      <Field label="Topics" value={topics} onInput={setTopics} hint="Separate names with commas. * is all." />
      {isProducer ? (
        <Field label="Transactional ids" value={ids} onInput={setIds} placeholder="none" />
      ) : (
        <Field label="Groups" value={groups} onInput={setGroups} placeholder={preset === 'consumer' ? '' : 'none'} />
      )}
      <Checkbox label="The names are prefixes" checked={isPrefixed} onChange={setPrefixed} />
      <Checkbox
        label={isProducer ? 'Also read and register schemas' : 'Also read schemas'}
        checked={hasSchemas}
        onChange={setSchemas}
      />
      {preset === 'console-reader' && (
        <Checkbox label="Also see the overview, nodes and sizes" checked={hasCluster} onChange={setCluster} />
      )}
    </ChangeDialog>
  );
}

function namesIn(text: string): string[] {
  return text
    .split(',')
    .map((name) => name.trim())
    .filter((name) => name !== '');
}
