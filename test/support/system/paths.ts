import { homedir } from 'node:os';
import { join, resolve } from 'node:path';

/** Root of the checkout. */
export const repositoryRoot = resolve(import.meta.dirname, '../../..');

/** Folder in which `compat/setup.sh` installs programs. */
export const cacheRoot =
  process.env['COMPAT_CACHE'] ?? join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'chronik-compat');

/** Folder with the jars of Apache Kafka: the reference broker, its tools and clients. */
export const kafkaJars = process.env['COMPAT_KAFKA_JARS'] ?? join(cacheRoot, 'java', 'libs');
