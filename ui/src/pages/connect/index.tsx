import { access, may, mayChange } from '../../access.ts';
import { Empty, ErrorNotice, Page, Refusal } from '../../components/index.ts';
import { useLoad } from '../../load.ts';
import { place } from '../../navigation.ts';
import { Connector } from './connector.tsx';
import { CreateConnector, EditConnector } from './editor.tsx';
import { ClusterSection } from './list.tsx';

interface Clusters {
  readonly clusters: readonly { readonly name: string; readonly workers: readonly string[] }[];
}

/** The connectors of all Connect clusters, or the connector in the URL. */
export default function Connect() {
  const [, cluster, name, view] = place.value.path;
  if (cluster === undefined) return <AllClusters />;
  if ((name === undefined || view === 'edit') && !mayChange('Alter cluster'))
    return (
      <Page title="Connect">
        {may('Alter cluster') ? (
          <Empty>Connectors cannot be changed: {access.value?.reason}.</Empty>
        ) : (
          <Refusal lacks="Alter cluster" />
        )}
      </Page>
    );
  if (name === undefined) return <CreateConnector key={cluster} cluster={cluster} />;
  const View = view === 'edit' ? EditConnector : Connector;
  return <View key={`${cluster}/${name}`} cluster={cluster} name={name} />;
}

function AllClusters() {
  const { data, error, reload } = useLoad<Clusters>('_api/connect');
  return (
    <Page title="Connect">
      {error !== undefined && <ErrorNotice error={error} onRetry={reload} />}
      {data?.clusters.length === 0 && (
        <Empty>
          No Kafka Connect workers are configured. Name them in the setting <code>connect.workers</code>.
        </Empty>
      )}
      {data?.clusters.map(({ name, workers }) => (
        <ClusterSection key={name} cluster={name} workers={workers} />
      ))}
    </Page>
  );
}
