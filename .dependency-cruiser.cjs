// The layers of ARCHITECTURE.md as rules: an import points down, and reaches another module only through its index.ts.
const layers = [
  ['main', 'cli'],
  ['server'],
  ['broker', 'http', 'admin', 'disaster-recovery', 'links'],
  ['coordinator', 'audit', 'backup', 'seed'],
  ['cluster', 'tiering', 'diagnosis', 'json-records'],
  ['metadata', 'client', 'recovery-points', 'decoding'],
  ['replication', 'schemas'],
  ['log', 'transport'],
  ['security', 'object-store'],
  ['config', 'saved-queries'],
  ['api', 'codecs'],
  ['raft', 'protocol'],
  ['base'],
];

/** The modules of the web process, in src/web/. */
const webLayers = [
  ['main'],
  ['host'],
  ['postgres', 'queries'],
  ['console', 'iceberg', 'mcp', 'messages', 'sql', 'validation'],
  ['elastic'],
  ['keys', 'vectors'],
  ['search'],
  ['read'],
  ['ingest', 'store'],
  ['duckdb', 'registry', 'scan', 'values'],
  ['api'],
];

/** The web process is a client of the node: it may use these modules, and none of the node's internals. */
const sharedWithWeb = [
  'diagnosis',
  'json-records',
  'client',
  'decoding',
  'schemas',
  'admin',
  'api',
  'security',
  'object-store',
  'config',
  'saved-queries',
  'protocol',
  'base',
];

const layerRules = (folder, layers) =>
  layers.flatMap((modules, level) =>
    modules.flatMap((module) => {
      const targets = [...layers.slice(0, level).flat(), ...modules.filter((other) => other !== module)];
      if (targets.length === 0) return [];
      return {
        name: `${module}-must-import-only-lower-layers`,
        severity: 'error',
        from: { path: `^${folder}/${module}(/|\\.ts$)` },
        to: { path: `^${folder}/(${targets.join('|')})(/|\\.ts$)` },
      };
    }),
  );

module.exports = {
  forbidden: [
    ...layerRules('src', layers),
    ...layerRules('src/web', webLayers),
    {
      name: 'web-must-not-import-the-node',
      severity: 'error',
      from: { path: '^src/web/' },
      to: { path: '^src/', pathNot: `^src/(web|${sharedWithWeb.join('|')})/` },
    },
    {
      name: 'only-the-server-imports-the-web-api',
      severity: 'error',
      from: { path: '^src/', pathNot: '^src/(web|server)/' },
      to: { path: '^src/web/' },
    },
    {
      name: 'web-modules-are-imported-through-their-index',
      severity: 'error',
      from: { path: '^src/web/([^/]+)/' },
      to: { path: '^src/web/', pathNot: ['^src/web/$1/', '^src/web/[^/]+/index\\.ts$'] },
    },
    {
      name: 'core-does-no-io',
      comment: 'The consensus core reaches no clock, socket, file or random source of Node.',
      severity: 'error',
      from: { path: '^src/raft/' },
      to: { dependencyTypes: ['core', 'npm'] },
    },
    {
      name: 'modules-are-imported-through-their-index',
      severity: 'error',
      from: { path: '^src/([^/]+)/' },
      to: {
        path: '^src/([^/]+)/',
        // Each generated file is imported directly, so that a server loads the messages it uses and no others.
        pathNot: [
          '^src/$1/',
          '^src/[^/]+/index\\.ts$',
          '^src/web/(api|registry)/index\\.ts$',
          '^src/protocol/generated/',
        ],
      },
    },
    {
      name: 'only-tests-import-the-simulator',
      severity: 'error',
      from: { path: '^src/' },
      to: { path: '^sim/' },
    },
    { name: 'no-unresolvable', severity: 'error', from: {}, to: { couldNotResolve: true } },
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    tsPreCompilationDeps: true,
    // tools/check-layers.ts finds the cycles.
    skipAnalysisNotInRules: true,
    enhancedResolveOptions: {
      extensions: ['.ts', '.js', '.cjs', '.json'],
      conditionNames: ['import', 'node', 'default'],
      exportsFields: ['exports'],
    },
  },
};
