export const LABELS = ['', 'optional', 'required', 'repeated'] as const;
export const GROUP = 10;
export const MESSAGE = 11;
export const ENUM = 14;
export const EDITIONS: Readonly<Record<string, number>> = { '2023': 1000, '2024': 1001 };

/** The used parts of descriptor.proto's messages, as protobufjs returns them. */
export interface FieldDescriptor {
  name: string;
  number: number;
  label?: 1 | 2 | 3;
  type?: number;
  typeName?: string;
  extendee?: string;
  defaultValue?: string;
  oneofIndex?: number;
  jsonName?: string;
  proto3Optional?: boolean;
  options?: object;
}
export interface RangeDescriptor {
  start?: number;
  end?: number;
}
export interface EnumDescriptor {
  name: string;
  value?: { name: string; number?: number; options?: object }[];
  reservedRange?: RangeDescriptor[];
  reservedName?: string[];
  options?: object;
}
export interface MessageDescriptor {
  name: string;
  field?: FieldDescriptor[];
  nestedType?: MessageDescriptor[];
  enumType?: EnumDescriptor[];
  extension?: FieldDescriptor[];
  extensionRange?: RangeDescriptor[];
  oneofDecl?: { name: string; options?: object }[];
  reservedRange?: RangeDescriptor[];
  reservedName?: string[];
  options?: { mapEntry?: boolean };
}
export interface MethodDescriptor {
  name: string;
  inputType: string;
  outputType: string;
  clientStreaming?: boolean;
  serverStreaming?: boolean;
  options?: object;
}
export interface FileDescriptor {
  name?: string;
  package?: string;
  dependency?: string[];
  publicDependency?: number[];
  weakDependency?: number[];
  messageType?: MessageDescriptor[];
  enumType?: EnumDescriptor[];
  service?: { name: string; method?: MethodDescriptor[]; options?: object }[];
  extension?: FieldDescriptor[];
  syntax?: string;
  edition?: number;
  options?: object;
}

/** The default JSON name of a field. */
export function jsonNameOf(name: string): string {
  return name.replace(/_+(.?)/g, (_, letter: string) => letter.toUpperCase());
}
