// A topic that validates schemas would refuse valid records after its promotion, unless the registry's topic is
// mirrored too.
import { schemaRulesOf } from '../config/index.ts';
import { scopeOf } from './source/scope.ts';
import { linkStatus } from './status.ts';
import type { Link, LinkedTopic, LinkServices } from './types.ts';

/** The state of the mirrored schemas topic. `needs` is the beginning of a sentence about it. */
export type NeededSchemas =
  | { readonly obstacle: string }
  | { readonly obstacle?: undefined; readonly needs: string; readonly state: string; readonly endOffset: number };

/** Checks the schemas that promoting `chosen` needs; undefined if it needs none. An obstacle requires an operator. */
export async function neededSchemas(
  services: LinkServices,
  link: Link,
  topics: readonly LinkedTopic[],
  chosen: readonly LinkedTopic[],
): Promise<NeededSchemas | undefined> {
  const validating = chosen.find(
    ({ state, image }) =>
      state !== 'stopping' && state !== 'promoted' && image !== undefined && schemaRulesOf(image.configs) !== undefined,
  );
  if (validating === undefined) return undefined;
  const topic = services.config.string('kafkastore.topic');
  const schemas = topics.find(({ name }) => name === topic);
  if (schemas === undefined) {
    const { schemasTopic } = scopeOf(link);
    if (schemasTopic === '') return undefined;
    const remedy =
      schemasTopic === topic
        ? 'let its login read that topic at the source'
        : `set kafkastore.topic=${schemasTopic} on all nodes`;
    return {
      obstacle: `${validating.name} validates schemas, but the link has no copy of ${topic}: ${remedy}, or import the schemas with their ids and run "chronik link update ${link.name} --no-schemas"`,
    };
  }
  if (schemas.state === 'stopping' || schemas.state === 'promoted') return undefined;
  if (chosen.some(({ name }) => name === topic)) return undefined;
  const needs = `${validating.name} validates schemas, and the copy of ${topic}`;
  if (schemas.state === 'paused')
    return { obstacle: `${needs} is paused: run "chronik link resume ${link.name} --topics ${topic}"` };
  const report = (await linkStatus(services, link.name, [schemas])).topics[0]?.partitions[0];
  if (report?.state === 'stopped') return { obstacle: `${needs} is stopped: ${report.message}` };
  return { needs, state: report?.state ?? 'not created yet', endOffset: report?.endOffset ?? 0 };
}
