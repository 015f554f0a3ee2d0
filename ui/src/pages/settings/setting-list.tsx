import { useState } from 'preact/hooks';
import type { Needs } from '../../access.ts';
import { Badge, Button, Checkbox, ErrorNotice, SearchBox } from '../../components/index.ts';
import { formatCounted } from '../../format.ts';
import { useFilter } from '../../list.ts';
import { useLoad } from '../../load.ts';
import { place, pushQuery } from '../../navigation.ts';
import { withQuery } from '../../request.ts';
import { EditSetting } from './edit-setting.tsx';
import type { Resource, Setting } from './types.ts';
import { meaningOf } from './value.ts';

/** The settings of one resource: what they are, what they mean, and where their values come from. */
export function SettingList({ type, name, prefixes }: Resource & { readonly prefixes?: readonly string[] }) {
  const path = withQuery('_api/settings', { type, name });
  const { data, error, reload } = useLoad<{ settings: readonly Setting[] }>(path);
  const filter = useFilter('setting');
  const [edited, setEdited] = useState<Setting>();
  const { query } = place.value;
  const [changed, idle] = [query.get('changed') === 'true', query.get('idle') === 'true'];
  if (error !== undefined && data === undefined) return <ErrorNotice error={error} onRetry={reload} />;
  const words = filter.value.toLowerCase().split(/\s+/).filter(Boolean);
  const shown = (data?.settings ?? []).filter((setting) => {
    // Settings for another group type would have no effect.
    if (prefixes !== undefined && !prefixes.some((prefix) => setting.name.startsWith(prefix))) return false;
    if (changed && !setting.isChanged && !setting.isSet) return false;
    if (!idle && !setting.works && !setting.isSet) return false;
    const text = `${setting.name} ${setting.documentation}`.toLowerCase();
    return words.every((word) => text.includes(word));
  });
  const needs = `AlterConfigs ${type === 'topic' || type === 'group' ? type : 'cluster'}` as const;
  const hasIdle = data?.settings.some(({ works }) => !works) === true;
  return (
    <>
      <div class="bar">
        <SearchBox label="Filter by name or meaning" {...filter} />
        <Checkbox label="Only changed" checked={changed} onChange={(value) => pushQuery({ changed: value })} />
        {hasIdle && (
          <Checkbox label="Also those without effect" checked={idle} onChange={(value) => pushQuery({ idle: value })} />
        )}
        <output>{data === undefined ? '' : formatCounted(shown.length, 'setting')}</output>
      </div>
      {data !== undefined && shown.length === 0 && (
        <p class="empty">{words.length === 0 ? 'Everything is at its default.' : 'No setting matches.'}</p>
      )}
      <ul class="settings">
        {shown.map((setting) => (
          <Entry key={setting.name} setting={setting} needs={needs} onEdit={() => setEdited(setting)} />
        ))}
      </ul>
      {edited !== undefined && (
        <EditSetting resource={{ type, name }} setting={edited} onDone={reload} onClose={() => setEdited(undefined)} />
      )}
    </>
  );
}

function Entry({ setting, needs, onEdit }: { setting: Setting; needs: Needs; onEdit: () => void }) {
  const { name, value, source, documentation, isSecret, isReadOnly, isCopied, needsRestart, isChanged, isSet } =
    setting;
  const meaning = meaningOf(name, value);
  return (
    <li>
      <div>
        <h2>
          <code>{name}</code>
        </h2>
        <p>{documentation}</p>
      </div>
      <div class="value">
        <code>{isSecret ? 'hidden' : value === null || value === '' ? '–' : value}</code>
        {meaning !== undefined && <span>{meaning}</span>}
        <Badge tone={isSet ? 'good' : isChanged ? 'warn' : 'plain'}>{source}</Badge>
      </div>
      {isReadOnly || isCopied ? (
        <span class="fixed">{isCopied ? 'as at the source' : needsRestart ? 'at start only' : 'read only'}</span>
      ) : (
        <Button needs={needs} onClick={onEdit} label={`Change ${name}`}>
          Change
        </Button>
      )}
    </li>
  );
}
