import { useState } from 'preact/hooks';
import { AmountField, ChangeDialog, Field, Select } from '../../components/index.ts';
import { go } from '../../navigation.ts';
import { durationText, readAmount, unitOf } from '../../units.ts';

const POLICIES = [
  ['', 'Default of the server'],
  ['delete', 'Delete after a time'],
  ['compact', 'Keep the newest record of each key'],
  ['compact,delete', 'Both'],
] as const;
type Policy = (typeof POLICIES)[number][0];

/** The initial values for a new topic. */
export interface TopicPattern {
  readonly partitions: number;
  readonly replicas: number;
  readonly settings: Readonly<Record<string, string>>;
}

/** The form for a new topic. Fields that are left empty take the defaults of the broker. */
export function CreateTopic({ onClose, like }: { onClose: () => void; like?: TopicPattern }) {
  const { 'cleanup.policy': likePolicy = '', 'retention.ms': likeRetention = '', ...others } = like?.settings ?? {};
  const [name, setName] = useState('');
  const [partitions, setPartitions] = useState(String(like?.partitions ?? ''));
  const [replicas, setReplicas] = useState(String(like?.replicas ?? ''));
  const [retention, setRetention] = useState(durationText(likeRetention));
  const [policy, setPolicy] = useState(likePolicy as Policy);
  const [more, setMore] = useState(
    Object.entries(others)
      .map(([setting, value]) => `${setting}=${value}`)
      .join('\n'),
  );
  // Somebody who types 7 does not mean milliseconds.
  const lacksUnit = /^\s*[\d.]+\s*$/.test(retention);
  const retentionMs = lacksUnit ? undefined : readAmount(retention, 'ms').value;
  const fields = {
    ...(policy === '' ? {} : { 'cleanup.policy': policy }),
    ...(retentionMs ? { 'retention.ms': retentionMs } : {}),
  };
  const lines = parseLines(more);
  const twice = Object.keys(fields).find((setting) => setting in lines);
  const settings = { ...fields, ...lines };
  const body = { name, partitions: Number(partitions || -1), replicationFactor: Number(replicas || -1), settings };
  return (
    <ChangeDialog
      title="Create a topic"
      method="POST"
      path="_api/topics"
      body={body}
      isComplete={name !== '' && retentionMs !== undefined && twice === undefined}
      action="Create topic"
      done={`Created ${name}`}
      onDone={() => go(['topics', name])}
      onClose={onClose}
    >
      <Field label="Name" value={name} onInput={setName} isCode />
      <div class="fields">
        <Field label="Partitions" type="number" value={partitions} onInput={setPartitions} placeholder="default" />
        <Field label="Replicas" type="number" value={replicas} onInput={setReplicas} placeholder="default" />
      </div>
      <AmountField
        label="Retention"
        unit="ms"
        value={retention}
        onInput={setRetention}
        placeholder="default"
        hint="-1 keeps records forever."
        error={lacksUnit ? 'Add a unit, as in 12 h or 7 d.' : undefined}
      />
      <Select label="Clean-up" value={policy} options={POLICIES} onChange={setPolicy} />
      <details open={more !== ''}>
        <summary>More settings</summary>
        <Field
          label="One setting per line, as name=value"
          value={more}
          onInput={setMore}
          rows={3}
          placeholder="max.message.bytes=2 MB"
          error={twice && `${twice} has a field above: remove one of the two.`}
          isCode
        />
      </details>
    </ChangeDialog>
  );
}

function parseLines(text: string): Record<string, string> {
  const pairs = text
    .split('\n')
    .filter((line) => line.trim() !== '')
    .map((line) => {
      const at = line.indexOf('=');
      return at < 0 ? [line.trim(), ''] : withoutUnit(line.slice(0, at).trim(), line.slice(at + 1).trim());
    });
  return Object.fromEntries(pairs);
}

/** Converts an amount to the setting's unit. Unparsable text is passed on, for the broker to refuse by name. */
function withoutUnit(name: string, text: string): [string, string] {
  const unit = unitOf(name);
  return [name, unit === undefined ? text : (readAmount(text, unit).value ?? text)];
}
