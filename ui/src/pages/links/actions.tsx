import { useState } from 'preact/hooks';
import { ChangeDialog, Checkbox, Menu } from '../../components/index.ts';
import { go } from '../../navigation.ts';
import { withQuery } from '../../request.ts';
import type { LinkDetails } from './types.ts';

type Action = LinkDetails['actions'][number];

interface ActionsProps {
  readonly link: LinkDetails;
  /** The link's API path. */
  readonly path: string;
  readonly onDone: () => void;
}

/** A promotion or failover has only begun when the server responds; the page shows its completion. */
const WORDS: Readonly<Record<Action, { readonly verb: string; readonly done: string; readonly isDangerous?: true }>> = {
  pause: { verb: 'Pause', done: 'Paused the link' },
  resume: { verb: 'Resume', done: 'Resumed the link' },
  promote: { verb: 'Promote', done: 'The promotion has begun' },
  cancel: { verb: 'End the promotion', done: 'Ended the promotion' },
  failover: { verb: 'Fail over', done: 'The failover has begun', isDangerous: true },
  delete: { verb: 'Delete link', done: 'Deleted the link', isDangerous: true },
};

/** The changes that the state of the link and the rights of the user allow. */
export function LinkActions(props: ActionsProps) {
  const [action, setAction] = useState<Action>();
  const items = props.link.actions.map((each) => ({
    title: `${WORDS[each].verb}…`,
    isDangerous: WORDS[each].isDangerous === true,
    onClick: () => setAction(each),
  }));
  return (
    <>
      <Menu title="Change" items={items} needs="Alter cluster" />
      {action !== undefined && <Change {...props} action={action} onClose={() => setAction(undefined)} />}
    </>
  );
}

function Change({ link, path, action, onDone, onClose }: ActionsProps & { action: Action; onClose: () => void }) {
  const [isChecked, setChecked] = useState(false);
  const { verb, done, isDangerous = false } = WORDS[action];
  const isDelete = action === 'delete';
  const choice = choiceOf(link, action);
  const query = choice !== undefined && isChecked ? { [choice.name]: true } : {};
  return (
    <ChangeDialog
      title={`${verb}: ${link.name}`}
      method={isDelete ? 'DELETE' : 'POST'}
      path={withQuery(isDelete ? path : `${path}/${action}`, query)}
      action={verb}
      isDangerous={isDangerous}
      done={done}
      onDone={isDelete ? () => go(['links']) : onDone}
      onClose={onClose}
    >
      {choice !== undefined && <Checkbox label={choice.label} checked={isChecked} onChange={setChecked} />}
    </ChangeDialog>
  );
}

function choiceOf({ copies, hasGaps }: LinkDetails, action: Action): { name: string; label: string } | undefined {
  if (action === 'delete' && copies > 0)
    return { name: 'deleteCopies', label: 'Also delete the topics that are not promoted' };
  if (action === 'resume' && hasGaps)
    return { name: 'acceptGaps', label: 'Accept gaps: continue after the records that the source has deleted' };
  return undefined;
}
