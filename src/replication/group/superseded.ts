import { type Message, MessageType } from '../../raft/index.ts';

/** Whether `next` acknowledges all that `message` does, so that only `next` is sent: one write can end many appends. */
export function isSuperseded(message: Message, next: Message | undefined): boolean {
  if (message.type !== MessageType.AppendResponse || next?.type !== MessageType.AppendResponse) return false;
  if (message.reject || next.reject) return false;
  return next.to === message.to && next.term === message.term && next.index >= message.index;
}
