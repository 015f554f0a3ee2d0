import { useState } from 'preact/hooks';
import { ChangeDialog, Select } from '../../components/index.ts';

const LEVELS = [
  ['NONE', 'NONE: nothing is checked'],
  ['BACKWARD', 'BACKWARD: new schemas read data of the latest one'],
  ['BACKWARD_TRANSITIVE', 'BACKWARD_TRANSITIVE: … of all versions'],
  ['FORWARD', 'FORWARD: the latest schema reads new data'],
  ['FORWARD_TRANSITIVE', 'FORWARD_TRANSITIVE: all versions read new data'],
  ['FULL', 'FULL: both, with the latest one'],
  ['FULL_TRANSITIVE', 'FULL_TRANSITIVE: both, with all versions'],
] as const;
const MODES = [
  ['READWRITE', 'READWRITE: schemas can be registered'],
  ['READONLY', 'READONLY: schemas can only be read'],
  ['IMPORT', 'IMPORT: schemas are copied with their ids'],
] as const;

interface SettingsDialogProps {
  /** If absent, the dialog changes the global settings. */
  readonly subject?: string;
  /** The value set at this level; null if none. */
  readonly compatibility: string | null;
  readonly mode: string | null;
  readonly onDone: () => void;
  readonly onClose: () => void;
}

/** Changes compatibility level and mode. */
export function SettingsDialog({ subject, onDone, onClose, ...initial }: SettingsDialogProps) {
  const [compatibility, setCompatibility] = useState(initial.compatibility ?? '');
  const [mode, setMode] = useState(initial.mode ?? '');
  const inherit = subject === undefined ? [] : ([['', 'As for all subjects']] as const);
  return (
    <ChangeDialog
      title={subject === undefined ? 'Settings for all subjects' : `Settings of ${subject}`}
      method="PUT"
      path={`_api/schemas/${subject === undefined ? '' : `subjects/${encodeURIComponent(subject)}/`}settings`}
      body={{
        // Omit unchanged settings, so that inherited defaults stay inherited.
        ...(compatibility === (initial.compatibility ?? '') ? {} : { compatibility: compatibility || null }),
        ...(mode === (initial.mode ?? '') ? {} : { mode: mode || null }),
      }}
      action="Save"
      done="The settings are saved"
      onDone={onDone}
      onClose={onClose}
    >
      <Select
        label="Compatibility"
        value={compatibility}
        options={[...inherit, ...LEVELS]}
        onChange={setCompatibility}
      />
      <Select label="Mode" value={mode} options={[...inherit, ...MODES]} onChange={setMode} />
    </ChangeDialog>
  );
}
