import { useId, useState } from 'preact/hooks';
import { Button, Field } from '../../components/index.ts';
import { type Config, HIDDEN, type PluginSetting } from './types.ts';

/** Settings for which the editor has dedicated fields. */
const ELSEWHERE = ['name', 'connector.class'];
/** Optional settings that are always offered. */
const USUAL = ['topics', 'tasks.max'];
/** Recognizes secrets among the settings that the plugin does not declare. */
const SECRET_NAME = /passw|secret|token|jaas|user\.info/i;

interface SettingFieldsProps {
  readonly config: Config;
  readonly stored: Config;
  readonly declared: readonly PluginSetting[];
  readonly errors: Readonly<Record<string, string>>;
  readonly onChange: (config: Config) => void;
}

/** A field for each setting that is required, has a value or has an error. Others are added by name. */
export function SettingFields({ config, stored, declared, errors, onChange }: SettingFieldsProps) {
  const [adding, setAdding] = useState('');
  const id = useId();
  const offered = declared.filter(({ name, isRequired }) => isRequired || USUAL.includes(name)).map(({ name }) => name);
  const names = [...new Set([...offered, ...Object.keys(errors), ...Object.keys(config)])].filter(
    (name) => !ELSEWHERE.includes(name),
  );
  const remove = (name: string): void =>
    onChange(Object.fromEntries(Object.entries(config).filter(([each]) => each !== name)));
  const set = (name: string, value: string): void => {
    if (value === '' && stored[name] === HIDDEN) onChange({ ...config, [name]: HIDDEN });
    else if (value === '' && offered.includes(name)) remove(name);
    else onChange({ ...config, [name]: value });
  };
  const add = (event: Event): void => {
    event.preventDefault();
    const name = adding.trim();
    if (name !== '') onChange({ ...config, [name]: config[name] ?? '' });
    setAdding('');
  };
  return (
    <>
      {names.map((name) => {
        const setting = declared.find((each) => each.name === name);
        const value = config[name] ?? '';
        const isSecret = stored[name] === HIDDEN || (setting?.isSecret ?? SECRET_NAME.test(name));
        return (
          <div key={name} class="connect-field">
            <Field
              label={setting?.isRequired ? `${name} (required)` : name}
              value={value === HIDDEN ? '' : value}
              type={isSecret && !value.startsWith('${') ? 'password' : 'text'}
              placeholder={
                value === HIDDEN ? 'The stored secret is kept' : name in config ? '' : (setting?.defaultValue ?? '')
              }
              {...(value.includes('\n') ? { rows: 4 } : {})}
              hint={setting?.documentation?.replaceAll(/<\/?\w+\/?>/g, '') || undefined}
              error={errors[name]}
              onInput={(typed) => set(name, typed)}
              isCode
            />
            {name in config && (
              <Button kind="quiet" label={`Remove ${name}`} onClick={() => remove(name)}>
                ✕
              </Button>
            )}
          </div>
        );
      })}
      <form class="connect-field" onSubmit={add}>
        <div class="field">
          <label for={id}>Another setting</label>
          <input
            id={id}
            class="code"
            list={`${id}-names`}
            value={adding}
            onInput={(event) => setAdding(event.currentTarget.value)}
          />
          <datalist id={`${id}-names`}>
            {declared
              .filter(({ name }) => !names.includes(name) && !ELSEWHERE.includes(name))
              .map(({ name }) => (
                <option key={name} value={name} />
              ))}
          </datalist>
        </div>
        <Button type="submit">Add</Button>
      </form>
    </>
  );
}
