import { ChangeDialog, useRedriveOptions } from '../../../components/index.ts';
import { type RecordRow, topicPath } from './types.ts';

/** Headers by which dead letters of share groups, Spring and Kafka Connect name their origin. */
const ORIGINS = ['__dlq.errors.topic', 'kafka_dlt-original-topic', '__connect.errors.topic'];

export function isDeadLetter({ headers }: RecordRow): boolean {
  return ORIGINS.some((name) => name in headers);
}

/** Sends dead letters back to where they come from. */
export function RedriveDialog({ topic, onClose }: { topic: string; onClose: () => void }) {
  const { fields, query } = useRedriveOptions();
  return (
    <ChangeDialog
      title={`Send dead letters of ${topic} back`}
      method="POST"
      path={`${topicPath(topic)}/redrive?${query}`}
      action="Send back"
      done="The dead letters are back in their topics"
      onClose={onClose}
    >
      <p>
        Each record goes to the partition that it came from, as it was. It also stays here, but is not sent back twice.
      </p>
      {fields}
    </ChangeDialog>
  );
}
