import { useState } from 'preact/hooks';
import { AmountField, ChangeDialog, Checkbox, Field, Select } from '../../components/index.ts';
import { withQuery } from '../../request.ts';
import { readAmount, unitOf } from '../../units.ts';
import type { Resource, Setting } from './types.ts';
import { allowedText, meaningOf } from './value.ts';

interface EditProps {
  readonly resource: Resource;
  readonly setting: Setting;
  readonly onDone: () => void;
  readonly onClose: () => void;
}

/** The form for one setting. */
export function EditSetting({ resource, setting, onDone, onClose }: EditProps) {
  const { name, inherited, isSet, documentation } = setting;
  const [value, setValue] = useState(setting.value ?? inherited ?? '');
  const [isRemoved, setRemoved] = useState(false);
  const choices = setting.type === 'boolean' ? ['true', 'false'] : setting.type === 'list' ? null : setting.choices;
  const allowed = allowedText(setting);
  const hint = allowed === undefined ? undefined : `Allowed: ${allowed}`;
  const unit = choices === null ? unitOf(name) : undefined;
  const wanted = unit === undefined ? value : readAmount(value, unit).value || undefined;
  const inheritedText = `${inherited || 'empty'}${suffix(meaningOf(name, inherited))}`;
  return (
    <ChangeDialog
      title={name}
      method="PATCH"
      path={withQuery('_api/settings', { type: resource.type, name: resource.name })}
      body={{ [name]: isRemoved ? null : wanted }}
      isComplete={isRemoved || wanted !== undefined}
      action="Change"
      done={`Changed ${name}`}
      onDone={onDone}
      onClose={onClose}
    >
      <p class="hint">{documentation}</p>
      {!isRemoved &&
        (unit !== undefined ? (
          <AmountField label="Value" unit={unit} value={value} onInput={setValue} hint={hint} />
        ) : choices === null ? (
          <Field label="Value" value={value} onInput={setValue} hint={hint} isCode />
        ) : (
          <Select
            label="Value"
            value={value}
            options={choices.map((choice) => [choice, choice] as const)}
            onChange={setValue}
          />
        ))}
      {isSet && (
        <Checkbox label={`No value of its own, but ${inheritedText}`} checked={isRemoved} onChange={setRemoved} />
      )}
    </ChangeDialog>
  );
}

function suffix(meaning: string | undefined): string {
  return meaning === undefined ? '' : ` (${meaning})`;
}
