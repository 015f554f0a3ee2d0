import { tagChanges } from '../tags.ts';
import type { Tagged } from '../types.ts';
import { fieldsOf, mergeOptions } from './option-values.ts';
import type { Field, Message, Option, OptionValue, ProtoFile } from './types.ts';

const MESSAGE_META = '(confluent.message_meta)';
const FIELD_META = '(confluent.field_meta)';

interface TagTarget {
  /** `Outer.Inner` or `Outer.Inner.field`, without the package. */
  readonly path: string;
  readonly isField: boolean;
  readonly part: Message | Field;
}

export function protobufTags({ messages }: ProtoFile): Tagged[] {
  return tagTargetsIn(messages, '')
    .map(({ path, isField, part }) => ({
      path,
      isField,
      tags: tagsOf(part.options, isField ? FIELD_META : MESSAGE_META),
    }))
    .filter(({ tags }) => tags.length > 0);
}

export function withProtobufTags(file: ProtoFile, added: readonly Tagged[], removed: readonly Tagged[]): ProtoFile {
  const parts = new Map<string, Message | Field>();
  for (const { path, isField, part } of tagTargetsIn(file.messages, '')) {
    parts.set(`${isField} ${path}`, part);
    // A path may name the oneof of its field.
    if ('oneof' in part && part.oneof !== undefined)
      parts.set(`true ${path.replace(/\w+$/, `${part.oneof}.$&`)}`, part);
  }
  const changes = tagChanges(added, removed, ({ isField, path }) => parts.get(`${isField} ${path.replace(/^\./, '')}`));
  const retagged = <Part extends Message | Field>(part: Part, meta: string): Part => {
    const tags = changes.get(part)?.(tagsOf(part.options, meta));
    return tags === undefined ? part : { ...part, options: withTags(part.options, meta, tags) };
  };
  const message = (each: Message): Message => ({
    ...retagged(each, MESSAGE_META),
    fields: each.fields.map((field) => retagged(field, FIELD_META)),
    messages: each.messages.map(message),
  });
  return { ...file, messages: file.messages.map(message) };
}

function tagTargetsIn(messages: readonly Message[], scope: string): TagTarget[] {
  return messages.flatMap((message) => {
    const path = `${scope}${message.name}`;
    const fields = message.fields.map((part) => ({ path: `${path}.${part.name}`, isField: true, part }));
    return [{ path, isField: false, part: message }, ...fields, ...tagTargetsIn(message.messages, `${path}.`)];
  });
}

function isMeta({ name }: Option, meta: string): boolean {
  return name.replace('(.', '(').startsWith(meta);
}

function metaOf(options: readonly Option[], meta: string): ReturnType<typeof fieldsOf> {
  return fieldsOf(mergeOptions(options.filter((each) => isMeta(each, meta)))[0]?.value);
}

function tagsOf(options: readonly Option[], meta: string): string[] {
  const value = metaOf(options, meta).find(([name]) => name === 'tags')?.[1];
  const items = value === undefined ? [] : value.kind === 'list' ? value.items : [value];
  return items.flatMap((item) => ('text' in item ? [item.text] : []));
}

function withTags(options: readonly Option[], meta: string, tags: readonly string[]): Option[] {
  const fields = new Map<string, OptionValue>(metaOf(options, meta));
  if (tags.length === 0) fields.delete('tags');
  else fields.set('tags', { kind: 'list', items: tags.map((text) => ({ kind: 'string', text })) });
  const others = options.filter((each) => !isMeta(each, meta));
  return fields.size === 0 ? others : [...others, { name: meta, value: { kind: 'message', fields: [...fields] } }];
}
