/** The console's host and port. */
export interface Address {
  readonly hostname: string;
  readonly port: string;
}

/** The Kafka bootstrap address. Its port is 2,000 below the console's, unless a proxy is in between. */
export function bootstrap({ hostname, port }: Address): string {
  const kafkaPort = Number(port) - 2_000;
  return `${hostname}:${kafkaPort > 0 ? kafkaPort : 9_092}`;
}

/** The option that `chronik` needs to reach this server: ` -b localhost:19092`. */
export function bootstrapOption(address: Address): string {
  const server = bootstrap(address);
  return server === 'localhost:9092' ? '' : ` -b ${server}`;
}
