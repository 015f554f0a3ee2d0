import type { ComponentChildren } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { formMessage } from '../form-message.ts';
import { refresh, useSettled } from '../load.ts';
import { isUnanswered, request, withQuery } from '../request.ts';
import { Button } from './button.tsx';
import { Command } from './copy.tsx';
import { Dialog } from './dialog.tsx';
import { Field } from './field.tsx';
import { ErrorNotice, Notice } from './notice.tsx';
import { toast } from './toast.tsx';

/** A route's response to `?dryRun=true`: what the change would do. */
export interface ChangePreview {
  /** The effects as sentences; empty if nothing would change. */
  readonly effects: readonly string[];
  /** Effects that the user may not expect. */
  readonly warnings?: readonly string[];
  /** Why the change would be refused now, and what to do about it. */
  readonly refusal?: string;
  /** The equivalent `chronik` command. */
  readonly command?: string;
  /** A name that must be typed first, because the change can't be taken back. */
  readonly confirm?: string;
}

const UNSURE = 'No response came, so the change may have been made. Close this dialog, and look before you repeat it.';

interface ChangeDialogProps<Answer> {
  readonly title: string;
  readonly method: 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly path: string;
  readonly body?: unknown;
  /** Body fields, such as passwords, that are sent with the change but not with its preview. */
  readonly secret?: Readonly<Record<string, string>>;
  /** False while the form is incomplete; no preview is requested then. */
  readonly isComplete?: boolean;
  /** The button's label, such as "Delete topic". */
  readonly action: string;
  readonly isDangerous?: boolean;
  /** The success message. */
  readonly done: string;
  readonly onDone?: (answer: Answer) => void;
  readonly onClose: () => void;
  /** Renders more of the preview below the effects. */
  readonly more?: (preview: ChangePreview) => ComponentChildren;
  /** The fields of the form. */
  readonly children?: ComponentChildren;
  readonly isWide?: boolean;
}

/** A form that previews a change while it is filled in, and applies it on confirmation. */
export function ChangeDialog<Answer = unknown>(props: ChangeDialogProps<Answer>) {
  const { title, method, path, body, isComplete = true, action, isDangerous, done, onDone, onClose, secret } = props;
  const asked = useSettled(JSON.stringify({ method, path, body, isComplete }), 200);
  const [preview, setPreview] = useState<{ asked: string; value?: ChangePreview; error?: Error }>();
  const [typed, setTyped] = useState('');
  const [isBusy, setBusy] = useState(false);
  const [failure, setFailure] = useState<Error>();

  useEffect(() => {
    const wanted = JSON.parse(asked) as { method: 'POST'; path: string; body?: unknown; isComplete: boolean };
    setFailure(undefined);
    if (!wanted.isComplete) return setPreview(undefined);
    const controller = new AbortController();
    request<ChangePreview>(withQuery(wanted.path, { dryRun: true }), {
      method: wanted.method,
      body: wanted.body,
      signal: controller.signal,
    }).then(
      (value) => setPreview({ asked, value }),
      (error: Error) => {
        if (!controller.signal.aborted) setPreview({ asked, error });
      },
    );
    return () => controller.abort();
  }, [asked]);

  const isCurrent = preview?.asked === JSON.stringify({ method, path, body, isComplete });
  const value = preview?.value;
  const isConfirmed = value?.confirm === undefined || typed === value.confirm;
  const mayApply =
    isCurrent && value !== undefined && value.effects.length > 0 && value.refusal === undefined && isConfirmed;

  const apply = async (): Promise<void> => {
    if (!mayApply || isBusy) return;
    setBusy(true);
    let isSent = false;
    try {
      // Others may have changed something since the preview, so that this change would now delete data.
      const now = await request<ChangePreview>(withQuery(path, { dryRun: true }), { method, body });
      if (now.refusal !== undefined || (now.confirm !== undefined && now.confirm !== typed)) {
        setPreview({ asked, value: now });
        return setBusy(false);
      }
      isSent = true;
      const answer = await request<Answer>(path, {
        method,
        body: secret === undefined ? body : { ...(body ?? {}), ...secret },
      });
      toast(done);
      onClose();
      onDone?.(answer);
    } catch (error) {
      const isUnsure = isSent && isUnanswered(error);
      if (isUnsure) setPreview(undefined);
      setFailure(isUnsure ? new Error(UNSURE) : (error as Error));
      setBusy(false);
    }
    if (isSent) refresh();
  };

  return (
    <Dialog title={title} onClose={onClose} isWide={props.isWide === true}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          void apply();
        }}
      >
        {props.children}
        <Effects preview={value} error={failure ?? preview?.error} />
        {value !== undefined && props.more?.(value)}
        {value?.confirm !== undefined && value.effects.length > 0 && (
          <Field label={`Type "${value.confirm}" to confirm`} value={typed} onInput={setTyped} isCode />
        )}
        <footer>
          <Button onClick={onClose}>Cancel</Button>
          <Button
            type="submit"
            kind={isDangerous || value?.confirm !== undefined ? 'danger' : 'primary'}
            disabled={!mayApply}
            isBusy={isBusy}
          >
            {action}
          </Button>
        </footer>
      </form>
    </Dialog>
  );
}

function Effects({ preview, error }: { preview: ChangePreview | undefined; error: Error | undefined }) {
  if (error !== undefined) return <ErrorNotice error={new Error(formMessage(error.message))} />;
  if (preview === undefined) return <div class="effects" aria-hidden="true" />;
  const { effects, warnings = [], refusal, command } = preview;
  return (
    <div class="effects" role="status">
      {effects.length === 0 ? (
        <p>This changes nothing.</p>
      ) : (
        <ul>
          {effects.map((effect) => (
            <li key={effect}>{effect}</li>
          ))}
        </ul>
      )}
      {warnings.map((warning) => (
        <p key={warning} class="warning">
          {warning}
        </p>
      ))}
      {refusal !== undefined && <Notice tone="bad">{refusal}</Notice>}
      {command !== undefined && effects.length > 0 && <Command text={command} />}
    </div>
  );
}
