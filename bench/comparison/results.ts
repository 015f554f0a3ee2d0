import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { availableParallelism, cpus, release, totalmem } from 'node:os';
import { dirname } from 'node:path';
import { kafkaJars } from '../../test/support/system/paths.ts';
import type { Figures } from '../metrics.ts';
import { clientJars } from './driver.ts';
import type { Series } from './rounds.ts';
import type { Side } from './sides.ts';

export interface Machine {
  readonly cores: number;
  readonly processor: string;
  readonly memoryGiB: number;
  readonly kernel: string;
  readonly node: string;
  readonly kafka: string;
  readonly clients: string;
}

export interface ScenarioResult {
  /** The time at which its run began. */
  readonly run: string;
  readonly machine: Machine;
  readonly scale: number;
  /** The release of the side `before`. */
  readonly before?: string;
  /** The machine's speed when the scenario's brokers were started. */
  readonly calibration?: Figures;
  readonly sides: Partial<Record<Side, Series>>;
  readonly error?: string;
}

/** By the name of the scenario. */
export type Results = Record<string, ScenarioResult>;

function kafkaVersion(folder: string): string {
  const jars = existsSync(folder) ? readdirSync(folder) : [];
  return /^kafka_[\d.]+-(.+)\.jar$/m.exec(jars.join('\n'))?.[1] ?? 'unknown';
}

export function thisMachine(): Machine {
  return {
    cores: availableParallelism(),
    processor: cpus()[0]?.model.trim() ?? 'unknown',
    memoryGiB: Math.round(totalmem() / 2 ** 30),
    kernel: release(),
    node: process.version,
    kafka: kafkaVersion(kafkaJars),
    clients: kafkaVersion(clientJars),
  };
}

export function readResults(file: string): Results {
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Results) : {};
}

/** Replaces the result of one scenario in the file, and keeps the others. */
export function saveResult(file: string, name: string, result: ScenarioResult): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(`${file}.new`, `${JSON.stringify({ ...readResults(file), [name]: result }, null, 2)}\n`);
  renameSync(`${file}.new`, file);
}
