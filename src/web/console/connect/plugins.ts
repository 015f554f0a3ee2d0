import { HttpError } from '../../../base/index.ts';
import { type ConnectCluster, segment } from './cluster.ts';
import type { PluginInfo } from './rest-types.ts';
import { looksSecret } from './secrets.ts';

/** A worker lists a connector class once for each installed version. */
export async function listPlugins(cluster: ConnectCluster) {
  const all = await cluster.read<readonly PluginInfo[]>('/connector-plugins');
  const byClass = new Map(all.map((plugin) => [plugin.class, { plugin: plugin.class, type: plugin.type }]));
  return { plugins: [...byClass.values()] };
}

/** The settings that a plugin declares, for the form. */
export async function describePlugin(cluster: ConnectCluster, plugin: string) {
  segment(plugin);
  const keys = await cluster.definitions(plugin);
  if (keys === undefined)
    throw new HttpError(404, `the Connect cluster ${cluster.name} cannot describe the plugin ${plugin}`);
  return {
    settings: keys.map(({ name, type, required, default_value: defaultValue, documentation }) => {
      const isSecret = type === 'PASSWORD' || (type === 'STRING' && looksSecret(name));
      return { name, isRequired: required, isSecret, defaultValue: isSecret ? null : defaultValue, documentation };
    }),
  };
}
