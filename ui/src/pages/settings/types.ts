export type { ShownSetting as Setting } from '../../../../src/web/console/responses.ts';

export interface Resource {
  readonly type: 'topic' | 'broker' | 'group' | 'logger' | 'client-metrics';
  /** Empty with the type `broker`: all brokers. */
  readonly name: string;
}
