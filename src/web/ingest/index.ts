export { BODY_BYTES_MAX, Delivery, finalRefusal, openTopic, plannedTopic } from './delivery.ts';
export { otlpModule } from './otlp/routes.ts';
export { runPipeline } from './setup/pipeline.ts';
export { sharedSetups } from './setup/setup-store.ts';
export { joinMappings, type Setups } from './setup/setups.ts';
export { templatesOf } from './setup/topic-templates.ts';
export type {
  FieldKind,
  FieldRule,
  Mapping,
  PipelineStep,
  Setup,
  SetupContents,
  SetupKind,
  Template,
  TopicPlan,
} from './setup/types.ts';
