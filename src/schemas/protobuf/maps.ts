import type { Field, Message, ProtoFile } from './types.ts';

/**
 * A compiler turns a map into a repeated entry message with a key and a value, and so do texts generated from a
 * descriptor. Message indexes in records count these entries, so only trailing ones can be dropped safely.
 */
export function isMapEntry({ options, fields }: Message): boolean {
  const isMarked = options.some(({ name, value }) => name === 'map_entry' && 'text' in value && value.text === 'true');
  return isMarked && fields.length === 2 && fields.every(({ number }) => number <= 2);
}

/** Rewrites all maps as `map<key, value>`. `entries`: whether their entry messages are kept or dropped. */
export function withMaps(file: ProtoFile, entries: 'keep' | 'drop' | 'drop last'): ProtoFile {
  const rewrite = (message: Message): Message => {
    const byName = new Map(message.messages.filter(isMapEntry).map((each) => [each.name, each]));
    const last = message.messages.findLastIndex((each) => !byName.has(each.name));
    const isKept = ({ name }: Message, index: number): boolean =>
      entries === 'keep' || !byName.has(name) || (entries === 'drop last' && index < last);
    return {
      ...message,
      fields: message.fields.map((field) => asMap(field, byName.get(field.type.split('.').at(-1)!))),
      messages: message.messages.filter(isKept).map(rewrite),
    };
  };
  return { ...file, messages: file.messages.map(rewrite) };
}

function asMap(field: Field, entry: Message | undefined): Field {
  if (entry === undefined || field.label !== 'repeated') return field;
  const [key, value] = entry.fields.toSorted((a, b) => a.number - b.number);
  return { ...field, label: '', keyType: key!.type, type: value!.type };
}
