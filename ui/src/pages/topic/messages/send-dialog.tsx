import { useState } from 'preact/hooks';
import { Button, Checkbox, Dialog, Field, Notice, Select, toast } from '../../../components/index.ts';
import { formatCount } from '../../../format.ts';
import { isUnanswered, newRequestId } from '../../../request.ts';
import { type Draft, type DraftFormat, type DraftSide, doubtOf, faultOf, sendDraft } from './draft.ts';
import { NUMBER_FORMATS } from './types.ts';

const UNSURE = 'No response came, so the record may have been stored. Look for it before you send it again.';

interface SendDialogProps {
  readonly topic: string;
  readonly draft: Draft;
  readonly onSent: (place: { readonly partition: number; readonly offset: number }) => void;
  /** The dialog has closed, and it is not known whether this record was stored. */
  readonly onUnsure: (draft: Draft) => void;
  readonly onClose: () => void;
}

/** Writes a record, or changes a copy of one, and sends it. */
export function SendDialog({ topic, draft: initial, onSent, onUnsure, onClose }: SendDialogProps) {
  const [draft, setDraft] = useState(initial);
  const [error, setError] = useState<Error>();
  const [isBusy, setBusy] = useState(false);
  const [id] = useState(newRequestId);
  const [isUnsure, setUnsure] = useState(false);
  const [isTextMeant, setTextMeant] = useState(false);
  const change = (changes: Partial<Draft>): void => setDraft({ ...draft, ...changes });
  const hasDoubt = (doubtOf(draft.key) ?? doubtOf(draft.value)) !== undefined;
  const isComplete = (faultOf(draft.key) ?? faultOf(draft.value)) === undefined && (!hasDoubt || isTextMeant);

  const submit = async (): Promise<void> => {
    if (!isComplete || isBusy || isUnsure) return;
    setBusy(true);
    try {
      const place = await sendDraft(topic, draft, id);
      toast(`Sent to partition ${place.partition}, offset ${formatCount(place.offset)}`);
      onClose();
      onSent(place);
    } catch (failure) {
      // The browser may have repeated the request by itself, which the server refuses with 409.
      setUnsure(isUnanswered(failure) || /with this id/.test(String(failure)));
      setError(isUnanswered(failure) ? new Error(UNSURE) : (failure as Error));
      setBusy(false);
    }
  };

  const close = (): void => {
    onClose();
    if (isUnsure) onUnsure(draft);
  };

  return (
    <Dialog title={`Send a record to ${topic}`} onClose={close} isWide>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          void submit();
        }}
        onKeyDown={(event) => {
          if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) void submit();
        }}
      >
        {draft.note !== undefined && <Notice tone="warn">{draft.note}</Notice>}
        <Side name="key" topic={topic} side={draft.key} rows={1} onChange={(key) => change({ key })} />
        <Side name="value" topic={topic} side={draft.value} rows={12} onChange={(value) => change({ value })} />
        <div class="columns">
          <Field
            label="Headers"
            value={draft.headers}
            onInput={(headers) => change({ headers })}
            rows={3}
            isCode
            placeholder="source: web"
            hint="One header per line, as name: value"
          />
          <Field
            label="Partition"
            type="number"
            value={draft.partition}
            onInput={(partition) => change({ partition })}
            placeholder="by key"
            hint="Empty: the key decides, as in Kafka's clients."
          />
        </div>
        {hasDoubt && (
          <Checkbox label="Send it as text, although it is no JSON" checked={isTextMeant} onChange={setTextMeant} />
        )}
        {error !== undefined && <Notice tone="bad">{error.message}</Notice>}
        <footer>
          <Button onClick={onClose}>Cancel</Button>
          {isUnsure ? (
            <Button kind="primary" onClick={close}>
              Show the records
            </Button>
          ) : (
            <Button type="submit" kind="primary" disabled={!isComplete} isBusy={isBusy}>
              Send
            </Button>
          )}
        </footer>
      </form>
    </Dialog>
  );
}

interface SideProps {
  readonly name: 'key' | 'value';
  readonly topic: string;
  readonly side: DraftSide;
  readonly rows: number;
  readonly onChange: (side: DraftSide) => void;
}

function Side({ name, topic, side, rows, onChange }: SideProps) {
  const schema =
    side.schemaId === undefined
      ? `JSON, with the newest schema of ${topic}-${name}`
      : `JSON, with schema ${side.schemaId}`;
  const options: (readonly [DraftFormat, string])[] = [
    ['text', 'text or JSON, as typed'],
    ['null', name === 'key' ? 'none' : 'null (tombstone)'],
    ['schema', schema],
    ['cbor', 'JSON, as CBOR'],
    ['msgpack', 'JSON, as MessagePack'],
    ...NUMBER_FORMATS.map(([format, serializer]) => [format, `a number, as ${serializer}`] as const),
    ['base64', 'bytes in Base64'],
  ];
  const title = name === 'key' ? 'Key' : 'Value';
  return (
    <div class="draft-side">
      <Select
        label={`${title} is`}
        value={side.format}
        options={options}
        onChange={(format) => onChange({ ...side, format })}
      />
      {side.format !== 'null' && (
        <Field
          label={title}
          value={side.text}
          rows={rows}
          isCode
          onInput={(text) => onChange({ ...side, text })}
          error={side.text === '' ? undefined : (faultOf(side) ?? doubtOf(side))}
          isOneLine={name === 'key'}
        />
      )}
    </div>
  );
}
