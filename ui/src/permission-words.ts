/** A permission as an ACL has it. `name` is undefined for the cluster, and if any resource of the kind will do. */
export interface NamedPermission {
  readonly operation: string;
  readonly kind: string;
  readonly name?: string | undefined;
}

const IN_MESSAGE = /needs (\w+) on the (?:(cluster)|(topic) ([\w.-]+)|(group|transactional id) (.+))/;

/** The permission that a refusal of the server names. */
export function permissionIn(message: string): NamedPermission | undefined {
  const [operation, kind, name] = IN_MESSAGE.exec(message)?.slice(1).filter(Boolean) ?? [];
  return operation === undefined || kind === undefined ? undefined : { operation, kind, name };
}

export function permissionText({ operation, kind, name }: NamedPermission): string {
  if (kind === 'cluster') return `${operation} on the cluster`;
  return name === undefined ? `${operation} on a ${kind}` : `${operation} on the ${kind} ${name}`;
}

/** `grant` is the start of the command, up to and including the user. */
export function grantCommand(grant: string, { operation, kind, name = 'NAME' }: NamedPermission): string {
  const word = /^[\w.-]+$/.test(name) ? name : `'${name.replaceAll("'", `'\\''`)}'`;
  // The option takes several names, and would take one that begins with a dash for the next option.
  const named = kind === 'cluster' ? '' : `${name.startsWith('-') ? '=' : ' '}${word}`;
  return `${grant} --operation ${operation} --${kind.replace(' ', '-')}${named}`;
}
