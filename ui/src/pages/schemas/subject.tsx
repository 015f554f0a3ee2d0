import { useState } from 'preact/hooks';
import {
  Badge,
  Button,
  ChangeDialog,
  CopyButton,
  ErrorNotice,
  Menu,
  Notice,
  Page,
  Section,
  Stats,
} from '../../components/index.ts';
import { useLoad } from '../../load.ts';
import { go, href, place, pushQuery, setQuery } from '../../navigation.ts';
import { withQuery } from '../../request.ts';
import { Difference } from './difference.tsx';
import { RegisterDialog } from './register.tsx';
import { SettingsDialog } from './settings.tsx';
import { readable } from './text.ts';
import { SOURCES, type Subject, TYPE_NAMES, type Version } from './types.ts';

type OpenDialog = 'register' | 'settings' | 'delete-subject' | 'delete-version';

/** A subject: its versions, what has changed between them, and who uses them. */
export function SubjectView({ subject }: { subject: string }) {
  const path = `_api/schemas/subjects/${encodeURIComponent(subject)}`;
  const { data, error, reload } = useLoad<Subject>(path);
  const [dialog, setDialog] = useState<OpenDialog>();
  const above = [['Schemas', ['schemas']]] as const;
  if (data === undefined)
    return (
      <Page title={subject} above={above}>
        {error !== undefined && <ErrorNotice error={error} onRetry={reload} />}
      </Page>
    );
  const { query } = place.value;
  const newest = data.versions.find(({ isDeleted }) => !isDeleted) ?? data.versions[0]!;
  const shown = data.versions.find(({ version }) => version === Number(query.get('version'))) ?? newest;
  const other = data.versions.find(({ version }) => version === Number(query.get('compare')));
  const basis = [shown, ...data.versions].find(({ isDeleted }) => !isDeleted) ?? shown;
  const close = (): void => setDialog(undefined);
  return (
    <Page
      title={subject}
      above={above}
      actions={
        <>
          <Button kind="primary" needs="Write schemas" onClick={() => setDialog('register')}>
            New version
          </Button>
          <Menu
            title="More"
            needs="Write schemas"
            items={[
              { title: 'Compatibility and mode', onClick: () => setDialog('settings') },
              {
                title: `Delete version ${shown.version}`,
                onClick: () => setDialog('delete-version'),
                isDangerous: true,
              },
              { title: 'Delete subject', onClick: () => setDialog('delete-subject'), isDangerous: true },
            ]}
          />
        </>
      }
    >
      {data.isDeleted && (
        <Notice tone="warn">
          This subject is deleted. Its schemas can still be read by their ids, until it is deleted for good.
        </Notice>
      )}
      <Stats
        items={[
          ['Type', TYPE_NAMES[data.type]],
          ['Topic', data.topic === null ? '–' : <a href={href(['topics', data.topic])}>{data.topic}</a>],
          ['Compatibility', <Sourced key="c" value={data.compatibility} source={SOURCES[data.compatibilitySource]} />],
          ['Mode', <Sourced key="m" value={data.mode} source={SOURCES[data.modeSource]} />],
        ]}
      />
      <div class="schema-versions">
        <VersionList versions={data.versions} shown={shown.version} />
        <VersionDetail version={shown} other={other} versions={data.versions} />
      </div>
      {dialog === 'register' && (
        <RegisterDialog
          subject={subject}
          type={basis.type}
          schema={readable(basis.schema, basis.type)}
          references={basis.references}
          onDone={() => {
            setQuery({ version: null, compare: null });
            reload();
          }}
          onClose={close}
        />
      )}
      {dialog === 'settings' && (
        <SettingsDialog
          subject={subject}
          compatibility={data.ownCompatibility}
          mode={data.ownMode}
          onDone={reload}
          onClose={close}
        />
      )}
      {dialog === 'delete-version' && (
        <ChangeDialog
          title={`Delete version ${shown.version}`}
          method="DELETE"
          path={withQuery(`${path}/versions/${shown.version}`, { permanent: shown.isDeleted })}
          action="Delete version"
          isDangerous
          done={`Version ${shown.version} is deleted`}
          onDone={() => (shown.isDeleted && data.versions.length === 1 ? go(['schemas']) : reload())}
          onClose={close}
        />
      )}
      {dialog === 'delete-subject' && (
        <ChangeDialog
          title={`Delete ${subject}`}
          method="DELETE"
          path={withQuery(path, { permanent: data.isDeleted })}
          action="Delete subject"
          isDangerous
          done={`${subject} is deleted`}
          onDone={() => go(['schemas'])}
          onClose={close}
        />
      )}
    </Page>
  );
}

function Sourced({ value, source }: { value: string; source: string }) {
  return (
    <>
      {value} <small>{source}</small>
    </>
  );
}

function VersionList({ versions, shown }: { versions: readonly Version[]; shown: number }) {
  return (
    <nav aria-label="Versions">
      <ul>
        {versions.map(({ version, id, isDeleted }) => (
          <li key={version}>
            <a
              href={href(place.value.path, { version })}
              aria-current={version === shown ? 'true' : undefined}
              class={isDeleted ? 'deleted' : ''}
            >
              Version {version} <small>id {id}</small>
              {isDeleted && <Badge>deleted</Badge>}
            </a>
          </li>
        ))}
      </ul>
    </nav>
  );
}

interface VersionDetailProps {
  readonly version: Version;
  readonly other: Version | undefined;
  readonly versions: readonly Version[];
}

function VersionDetail({ version, other, versions }: VersionDetailProps) {
  const text = readable(version.schema, version.type);
  return (
    <div>
      <div class="bar">
        <label>
          Compare with{' '}
          <select
            class="choice"
            value={other?.version ?? ''}
            onChange={(event) => pushQuery({ compare: event.currentTarget.value })}
          >
            <option value="">nothing</option>
            {versions
              .filter((each) => each !== version)
              .map((each) => (
                <option key={each.version} value={each.version}>
                  version {each.version}
                </option>
              ))}
          </select>
        </label>
        <CopyButton text={text} />
      </div>
      {other === undefined ? (
        <pre class="schema-text">{text}</pre>
      ) : (
        <Difference before={readable(other.schema, other.type)} after={text} />
      )}
      <Places title="References" places={version.references.map((each) => ({ ...each, detail: `as ${each.name}` }))} />
      <Places
        title="Referenced by"
        places={version.referencedBy.map((each) => ({ ...each, detail: each.isDeleted ? 'deleted' : '' }))}
      />
      {version.alsoIn.length > 0 && (
        <Section title="Also the schema of">
          <ul class="places">
            {version.alsoIn.map((subject) => (
              <li key={subject}>
                <a href={href(['schemas', subject])}>{subject}</a>
              </li>
            ))}
          </ul>
        </Section>
      )}
      <Data title="Metadata" value={version.metadata} />
      <Data title="Rules" value={version.ruleSet} />
    </div>
  );
}

interface ShownPlace {
  readonly subject: string;
  readonly version: number;
  readonly detail: string;
}

function Places({ title, places }: { title: string; places: readonly ShownPlace[] }) {
  if (places.length === 0) return null;
  return (
    <Section title={title}>
      <ul class="places">
        {places.map(({ subject, version, detail }) => (
          <li key={`${subject} ${version} ${detail}`}>
            <a href={href(['schemas', subject], { version })}>
              {subject}, version {version}
            </a>{' '}
            <small>{detail}</small>
          </li>
        ))}
      </ul>
    </Section>
  );
}

function Data({ title, value }: { title: string; value: unknown }) {
  if (value === null) return null;
  return (
    <Section title={title}>
      <pre class="schema-text">{JSON.stringify(value, null, 2)}</pre>
    </Section>
  );
}
