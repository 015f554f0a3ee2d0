export { BODY_BYTES_MAX, Delivery, finalRefusal, openTopic } from './delivery.ts';
export { otlpModule } from './otlp/routes.ts';
export { Turns } from './turns.ts';
