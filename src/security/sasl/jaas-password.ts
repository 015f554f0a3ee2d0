import { ADMIN, CLIENT } from '../setup/secure-folder.ts';

const OPENING = 'PLAIN still uses the password in a JAAS entry';

/**
 * Notice that a password in the configuration stays valid when the SCRAM credentials of `user` change. The
 * AlterUserScramCredentials response carries it as its message, which Kafka's clients ignore if there is no error.
 */
export function jaasPasswordNotice(user: string, listeners: readonly string[], secureFolder: string): string {
  const advice =
    user === ADMIN && secureFolder !== ''
      ? `With --secure, replace the password in ${CLIENT} in the folder of each node (here ${secureFolder})`
      : `Change or remove user_${user} in sasl.jaas.config or the JAAS file of each node`;
  return `${OPENING} for ${user} (listeners: ${listeners.join(', ')}). ${advice}, and restart the nodes; see docs/security.md`;
}

/** The notice within the message of a response, if there is one. */
export function jaasPasswordNoticeIn(message: string | null): string | undefined {
  return message?.includes(OPENING) ? message.slice(message.indexOf(OPENING)) : undefined;
}
