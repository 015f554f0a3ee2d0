import type { Given } from './given.ts';
import type { Members } from './members.ts';
import { ConfigError } from './names.ts';

/** Returns the folder for all data of the server. Throws ConfigError. */
export function dataFolder(given: Given, members: Members | undefined): string {
  const folders = given.items('log.dirs');
  if (folders.length > 1) {
    throw new ConfigError(
      `Invalid value "${folders.join(',')}" for ${given.label('log.dirs')}: it must be one folder; a node has one log for all partitions.`,
    );
  }
  checkedPath(given, 'wal.dir');
  const name = folderSetting(given);
  if (name === undefined) return members?.sharesHost === true ? `./data-${members.nodeId}` : './data';
  return checkedPath(given, name);
}

/** Returns the value of a setting that names a folder. Throws ConfigError. */
function checkedPath(given: Given, name: string): string {
  const folder = given.text(name) ?? '';
  // TOML reads "C:\temp" in double quotes as C:, a tab and "emp".
  if (/\p{Cc}/u.test(folder)) {
    throw new ConfigError(
      `Invalid value ${JSON.stringify(folder)} for ${given.label(name)}: it has a control character. In TOML, put a path with backslashes in single quotes.`,
    );
  }
  return folder;
}

function folderSetting(given: Given): string | undefined {
  return ['data.dir', 'log.dirs', 'log.dir'].find((name) => given.has(name));
}

/** Warns when a folder contains ~, variables or quotes, which only a shell would have replaced. */
export function doubtfulFolder(given: Given): readonly string[] {
  return [folderSetting(given) ?? 'data.dir', 'wal.dir'].flatMap((name) => doubtsAbout(given, name));
}

function doubtsAbout(given: Given, name: string): readonly string[] {
  const folder = given.text(name) ?? '';
  if (!/^~(\/|$)|\$[{(]?\w|%\w+%|^(["']).*\2$/.test(folder)) return [];
  return [
    `${given.label(name)} is "${folder}" as it stands: nothing replaces ~, variables or quotes here. Write the whole path if that was meant.`,
  ];
}
