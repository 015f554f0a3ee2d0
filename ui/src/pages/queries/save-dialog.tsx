import { useState } from 'preact/hooks';
import { Button, Checkbox, CopyButton, Dialog, ErrorNotice, Field, Select, toast } from '../../components/index.ts';
import { useLoad } from '../../load.ts';
import { go, href } from '../../navigation.ts';
import { request, withQuery } from '../../request.ts';
import { AlertPreview } from './alert-preview.tsx';
import { conditionOf, type Definition, type QueryList, queryPath } from './types.ts';

type Kind = 'query' | 'schedule' | 'alert';
type Form = ReturnType<typeof formOf>;

interface SaveDialogProps {
  readonly definition: Definition;
  /** That of the saved query that is edited. */
  readonly name?: string;
  readonly isAlert?: boolean;
  readonly onClose: () => void;
}

const KINDS = [
  ['query', 'Only keep it'],
  ['schedule', 'Write its rows to a topic regularly'],
  ['alert', 'Alert on it'],
] as const;
const CONDITIONS = [
  ['above', 'is above'],
  ['below', 'is below, or missing'],
  ['silent', 'is silent: 0, or missing'],
] as const;
const READS = [
  ['window', 'The last period'],
  ['new', 'Those since the last run'],
  ['all', 'All'],
] as const;

/** The buttons "Save" and "Alert on this" for a search or SQL; disabled without one. */
export function SaveButtons({ definition }: { definition: Definition | undefined }) {
  const [opened, setOpened] = useState<Kind>();
  return (
    <>
      <Button needs={[]} disabled={definition === undefined} onClick={() => setOpened('query')}>
        Save
      </Button>
      <Button needs={[]} disabled={definition === undefined} onClick={() => setOpened('alert')}>
        Alert on this
      </Button>
      {opened !== undefined && definition !== undefined && (
        <SaveDialog definition={definition} isAlert={opened === 'alert'} onClose={() => setOpened(undefined)} />
      )}
    </>
  );
}

export function SaveDialog({ definition: given, name: editedName, isAlert = false, onClose }: SaveDialogProps) {
  const [form, setForm] = useState(() => formOf(given, editedName, isAlert));
  const [error, setError] = useState<Error>();
  const [isBusy, setBusy] = useState(false);
  const set = (changes: Partial<Form>): void => setForm((before) => ({ ...before, ...changes }));
  const text = (field: 'name' | 'description' | 'sql' | 'topics' | 'search') => bound(form, set, field);
  const definition = definitionOf(form, given);
  const isComplete = form.kind !== 'alert' || conditionOf(definition) !== undefined;
  const save = async (): Promise<void> => {
    const name = form.name.trim();
    setBusy(true);
    try {
      const path = withQuery(queryPath(name), { ifAbsent: name !== editedName });
      const { warnings } = await request<{ warnings: string[] }>(path, { method: 'PUT', body: definition });
      toast([`Saved ${name}`, ...warnings].join('; '));
      onClose();
      go(['queries'], { name });
    } catch (failure) {
      setError(failure as Error);
      setBusy(false);
    }
  };
  return (
    <Dialog title={editedName === undefined ? 'Save the query' : `Edit ${editedName}`} onClose={onClose} isWide>
      <form
        class="query-form"
        onSubmit={(event) => {
          event.preventDefault();
          void save();
        }}
      >
        <div class="row">
          <Field label="Name" {...text('name')} hint="Small letters, digits, _ and -" />
          <Field label="Description" {...text('description')} hint="Everybody who may read its topics sees it." />
        </div>
        {given.sql === undefined ? (
          <div class="row">
            <Field label="Topics" {...text('topics')} />
            <Field label="Search" {...text('search')} isCode />
          </div>
        ) : (
          <Field
            label="SQL"
            {...text('sql')}
            rows={3}
            isCode
            hint="Other queries can use it as a view. Schedules run in UTC."
          />
        )}
        <Select label="Use" value={form.kind} options={KINDS} onChange={(kind) => set({ kind })} />
        {form.kind !== 'query' && <ScheduleFields form={form} set={set} isSql={given.sql !== undefined} />}
        {form.kind === 'alert' && isComplete && <AlertPreview definition={definition} />}
        {error !== undefined && <ErrorNotice error={error} />}
        <div class="row">
          <Button type="submit" kind="primary" isBusy={isBusy} disabled={form.name.trim() === '' || !isComplete}>
            Save
          </Button>
          {given.sql !== undefined && (
            <CopyButton text={new URL(href(['sql'], { q: form.sql }), location.href).href}>Copy the link</CopyButton>
          )}
        </div>
      </form>
    </Dialog>
  );
}

function ScheduleFields({ form, set, isSql }: { form: Form; set: (changes: Partial<Form>) => void; isSql: boolean }) {
  const receivers = useLoad<QueryList>('_api/queries').data?.receivers;
  const text = (field: 'every' | 'window' | 'into' | 'key' | 'limit' | 'by' | 'for') => bound(form, set, field);
  const toggle = (name: string, isOn: boolean) =>
    set({ notify: isOn ? [...form.notify, name] : form.notify.filter((each) => each !== name) });
  return (
    <>
      <div class="row">
        <Field label="Every" {...text('every')} placeholder="30s, 5m, 2h, 1d" />
        <Select
          label="Records"
          value={form.reads}
          options={READS.slice(0, isSql ? 3 : 2)}
          onChange={(reads) => set({ reads })}
        />
        {form.reads === 'window' && <Field label="Period" {...text('window')} />}
      </div>
      {form.kind === 'schedule' ? (
        <div class="row">
          <Field label="Into the topic" {...text('into')} />
          <Field label="Key columns" {...text('key')} placeholder="none; or day, city" />
        </div>
      ) : (
        <div class="row">
          <Select
            label={isSql ? 'Fires if the last column' : 'Fires if the number of matches'}
            value={form.condition}
            options={CONDITIONS}
            onChange={(condition) => set({ condition })}
          />
          {form.condition !== 'silent' && <Field label="Threshold" {...text('limit')} />}
          {!isSql && <Field label="For each" {...text('by')} placeholder="none; or service" />}
          <Field label="For at least" {...text('for')} placeholder="0s" />
        </div>
      )}
      <div class="row">
        {receivers?.map(({ name, kind }) => (
          <Checkbox
            key={name}
            label={`Notify ${name} (${kind})`}
            checked={form.notify.includes(name)}
            onChange={(isOn) => toggle(name, isOn)}
          />
        ))}
        {receivers?.length === 0 && (
          <p class="hint">Nobody can be notified until an administrator sets alert.receivers.</p>
        )}
      </div>
    </>
  );
}

function bound<Name extends keyof Form>(form: Form, set: (changes: Partial<Form>) => void, field: Name) {
  return { value: form[field], onInput: (value: string) => set({ [field]: value }) };
}

function formOf(given: Definition, name: string | undefined, isAlert: boolean) {
  const { description = '', sql = '', topics = '', search = '', every, window, into = '', notify = [] } = given;
  const kind: Kind = isAlert || conditionOf(given) !== undefined ? 'alert' : every === undefined ? 'query' : 'schedule';
  const readsAll = given.sql !== undefined && window === undefined && !isAlert;
  return {
    name: name ?? '',
    description,
    sql,
    topics,
    search,
    kind,
    every: every ?? '1m',
    reads: (given.newRecords ? 'new' : readsAll ? 'all' : 'window') as (typeof READS)[number][0],
    window: window ?? (isAlert ? '5m' : '1m'),
    into,
    key: given.key?.join(', ') ?? '',
    condition: conditionOf(given) ?? 'above',
    limit: String(given.above ?? given.below ?? 0),
    by: given.by?.join(', ') ?? '',
    for: given.for ?? '',
    notify,
  };
}

/** The server ignores empty fields. `given` has those that the form lacks. */
function definitionOf(form: Form, given: Definition): Definition {
  const { kind, description, sql, topics, search, every, reads, into, condition, notify } = form;
  const names = (list: string): string[] => list.split(/[\s,]+/).filter(Boolean);
  const query = { description, ...(given.sql === undefined ? { topics, search } : { sql }) };
  if (kind === 'query') return query;
  const window = reads === 'window' ? form.window : '';
  const schedule = {
    ...query,
    every,
    window,
    newRecords: reads === 'new',
    delay: window && (given.delay ?? ''),
    notify,
  };
  if (kind === 'schedule') return { ...schedule, into, key: names(form.key) };
  const limit = form.limit.trim() === '' ? Number.NaN : Number(form.limit);
  const fires = condition === 'silent' ? { silent: true } : Number.isFinite(limit) && { [condition]: limit };
  return { ...schedule, ...fires, by: names(form.by), for: form.for, into: (conditionOf(given) && given.into) ?? '' };
}
