import { useEffect } from 'preact/hooks';
import { ErrorNotice, Page } from '../../components/index.ts';
import { useLoad } from '../../load.ts';
import { href, place } from '../../navigation.ts';
import { SubjectList } from './list.tsx';
import { SubjectView } from './subject.tsx';

/** The list of subjects, or the subject or schema id in the URL: `#/schemas?id=7`. */
export default function Schemas() {
  const { path, query } = place.value;
  const id = query.get('id');
  if (path[1] !== undefined) return <SubjectView key={path[1]} subject={path[1]} />;
  return id === null ? <SubjectList /> : <ById id={id} />;
}

/** Leads to the first subject that has a schema. */
function ById({ id }: { id: string }) {
  const places = useLoad<readonly { subject: string; version: number }[]>(
    `schemas/ids/${encodeURIComponent(id)}/versions?deleted=true`,
  );
  const first = places.data?.[0];
  useEffect(() => {
    if (first !== undefined) location.replace(href(['schemas', first.subject], { version: first.version }));
  }, [first]);
  return (
    <Page title={`Schema ${id}`} above={[['Schemas', ['schemas']]]}>
      {places.error !== undefined && <ErrorNotice error={places.error} onRetry={places.reload} />}
    </Page>
  );
}
