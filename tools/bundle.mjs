// Run by `npm ci` and before packing: bundles the modules of the commands into few files in bundle/, because a start
// that reads hundreds of files spends most of its time on that. bin/launch.mjs uses the bundle unless a source has
// changed since. Succeeds if the bundler is not installed (--omit=dev); then the sources are run directly.
import { globSync } from 'node:fs';
import { mkdir, readdir, readFile, rename, rm, utimes, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';

/**
 * Libraries in plain JavaScript that every start loads: about 60 small files, which take a fifth of its CPU time. Other
 * libraries are loaded from node_modules. The last ones create certificates, talk to clouds and serve MCP, in files of their own that
 * hardly any start loads; the package has them only there.
 */
const JOINED_LIBRARIES = [
  'pino',
  'smol-toml',
  '@exodus/bytes',
  'lru-cache',
  'strip-json-comments',
  'fastify',
  'ajv',
  '@peculiar/x509',
  'reflect-metadata',
  '@aws-sdk/client-s3',
  '@aws-sdk/credential-providers',
  'aws-msk-iam-sasl-signer-js',
  '@azure/storage-blob',
  '@modelcontextprotocol/server',
  // As a dependency, it would bring an install script, for which `pnpm add` fails.
  '@grpc/grpc-js',
  'zod',
  'yaml',
];

const root = fileURLToPath(new URL('../', import.meta.url));

/**
 * The layout of each Kafka API is a separate file, loaded at its first use. In a bundle, loading them separately costs
 * more than including all of them.
 */
const allApis = {
  name: 'all-apis',
  setup(build) {
    build.onLoad({ filter: /generated[/\\]load-api\.ts$/ }, async ({ path }) => {
      const imports = [];
      const source = await readFile(path, 'utf8');
      const contents = source.replace(/\(await import\((.+?)\)\)\.(\w+)/g, (_, file, api) => {
        imports.push(`import { ${api} } from ${file};\n`);
        return api;
      });
      if (imports.length === 0) throw new Error(`${path} imports no API in the way that is known here`);
      return { contents: imports.join('') + contents, loader: 'ts' };
    });
  },
};

const libraries = {
  name: 'libraries',
  setup(build) {
    build.onResolve({ filter: /^[^./]/ }, ({ path, importer, kind }) => {
      const isOurs = kind !== 'entry-point' && !importer.slice(root.length).includes('node_modules/');
      const isJoined = JOINED_LIBRARIES.includes(path.replace(/\/[\w-]+\.js$/, ''));
      return isOurs && !isJoined ? { path, external: true } : undefined;
    });
  },
};

/** The licences of the bundled libraries, which require that their text is included. */
async function licences(inputs) {
  const folders = new Set(inputs.map((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path)?.[0]));
  const librariesByText = new Map();
  for (const folder of [...folders].filter((each) => each !== undefined).sort()) {
    const name = (await readdir(join(root, folder))).find((file) => /^licen[cs]e/i.test(file));
    const text = name === undefined ? await namedLicence(folder) : await readFile(join(root, folder, name), 'utf8');
    const library = folder.replace(/^.*node_modules\//, '');
    librariesByText.set(text, [...(librariesByText.get(text) ?? []), library]);
  }
  return [...librariesByText].map(([text, names]) => `${names.join('\n')}\n\n${text}`).join('\n\n');
}

/** For a library that names its licence without including the text. */
async function namedLicence(folder) {
  const { license, author } = JSON.parse(await readFile(join(root, folder, 'package.json'), 'utf8'));
  const owner = `Copyright (c) ${author?.name ?? author}`;
  // Ours is the same.
  if (license === 'Apache-2.0') return `${owner}\n\n${await readFile(join(root, 'LICENSE'), 'utf8')}`;
  if (license !== 'MIT') throw new Error(`${folder} has no licence that could go with it`);
  const text = await readFile(join(root, 'node_modules/fastify/LICENSE'), 'utf8');
  // All but the lines that name fastify's authors.
  const terms = text.slice(text.indexOf('Permission is hereby granted'));
  return `MIT License\n\n${owner}\n\n${terms}`;
}

/**
 * Escapes other characters, which the bundler leaves in regular expressions. A single one makes Node decode the whole
 * file, which is slower, and keep it with two bytes for each character.
 */
function asciiOnly(text) {
  return text.replace(/[^\0-\x7f]/g, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/** Programs of worker threads and child processes: src/web/scan/scan.worker.ts becomes web-scan-scan.worker.js. */
function workers() {
  const files = globSync('src/**/*.worker.ts', { cwd: root });
  return Object.fromEntries(
    files.map((file) => [file.slice('src/'.length, -'.ts'.length).replaceAll(/[/\\\\]/g, '-'), file]),
  );
}

async function buildTogether(entryPoints) {
  const { build } = await import('esbuild');
  return build({
    absWorkingDir: root,
    entryPoints,
    // See src/base/program-files.ts.
    define: { CHRONIK_BUNDLE: 'true' },
    outdir: 'bundle',
    bundle: true,
    // Other modules that are loaded at their first use remain separate files.
    splitting: true,
    plugins: [allApis, libraries],
    // For libraries that load Node's own modules with `require`.
    banner: {
      js: `import { createRequire as requireFor } from 'node:module';\nconst require = requireFor(import.meta.url);`,
    },
    format: 'esm',
    platform: 'node',
    target: 'node26',
    // esbuild's replacement keeps a caught error in a `var`, and throws it again in the next round of a loop.
    supported: { using: true },
    metafile: true,
    write: false,
  });
}

async function bundle() {
  const startedSeconds = Date.now() / 1000;
  // The server is built alone: code shared with the other programs would split it into more files, each of which costs
  // time and memory at the start.
  const builds = await Promise.all([
    buildTogether({ main: 'src/main.ts' }),
    buildTogether({ cli: 'src/cli/main.ts', web: 'src/web/main.ts', ...workers() }),
  ]);
  const outputFiles = builds.flatMap((each) => each.outputFiles);
  const inputs = [...new Set(builds.flatMap(({ metafile }) => Object.keys(metafile.inputs)))];
  const ours = inputs.filter((path) => !path.includes('node_modules/'));
  const sources = JSON.stringify([...ours, ...JOINED_LIBRARIES.map((name) => `node_modules/${name}/package.json`)]);
  const files = [
    { path: join(root, 'bundle/sources.json'), contents: sources },
    { path: join(root, 'bundle/LICENSES.txt'), contents: await licences(inputs) },
    ...outputFiles.map(({ path, text }) => ({ path, contents: asciiOnly(text) })),
  ];
  await mkdir(join(root, 'bundle'), { recursive: true });
  for (const { path, contents } of files.toReversed()) {
    // Others may start a server meanwhile, so each file is replaced atomically. Its modification time is the start of
    // the build, so that later source changes are detected.
    const unfinished = `${path}.${process.pid}`;
    await writeFile(unfinished, contents);
    await utimes(unfinished, startedSeconds, startedSeconds);
    await rename(unfinished, path);
  }
  const made = new Set(files.map(({ path }) => basename(path)));
  for (const entry of await readdir(join(root, 'bundle'), { withFileTypes: true }))
    if (entry.isFile() && !made.has(entry.name)) await rm(join(root, 'bundle', entry.name));
}

try {
  await bundle();
} catch (error) {
  if (error.code !== 'ERR_MODULE_NOT_FOUND') throw error;
  process.stderr.write(`the server will start from its sources, in more than twice the time: ${error.message}\n`);
}
