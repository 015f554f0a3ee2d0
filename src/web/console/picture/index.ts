export { type Pictures, picturesOf } from './pictures.ts';
export type {
  BrokerPicture,
  CommittedPartition,
  GroupPicture,
  PartitionPicture,
  Picture,
  Reader,
  TopicPicture,
} from './types.ts';
