import { Badge, Button, Section, toast } from '../../components/index.ts';
import { useLoad } from '../../load.ts';
import { request } from '../../request.ts';

interface Operation {
  readonly id: number;
  readonly title: string;
  readonly state: 'running' | 'done' | 'failed' | 'stopped';
  readonly message: string;
  readonly done: number;
  readonly total: number;
}

const TONES = { running: 'plain', done: 'good', failed: 'bad', stopped: 'warn' } as const;

/** Changes that take long, with their progress. */
export function Operations() {
  const { data, reload } = useLoad<{ operations: readonly Operation[] }>('_api/operations', {
    everyMs: 1_500,
  });
  if (data === undefined || data.operations.length === 0) return null;
  const stop = async (id: number): Promise<void> => {
    try {
      await request(`_api/operations/${id}`, { method: 'DELETE' });
      reload();
    } catch (error) {
      toast((error as Error).message, 'bad');
    }
  };
  return (
    <Section title="Changes under way">
      <ul class="operations">
        {data.operations.map(({ id, title, state, message, done, total }) => (
          <li key={id}>
            <strong>{title}</strong> <Badge tone={TONES[state]}>{state}</Badge>
            {state === 'running' && <progress max={total} value={done} aria-label={title} />}
            <span>{message}</span>
            {state === 'running' && (
              <Button needs="Alter cluster" onClick={() => stop(id)}>
                Stop
              </Button>
            )}
          </li>
        ))}
      </ul>
    </Section>
  );
}
