import { createHash } from 'node:crypto';
import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { NAMES } from './names.ts';
import { DESCRIPTION, NEEDS_GLIBC, PLATFORMS, type Platform, ROOT, run, VERSION } from './project.ts';
import { below, folderEntries, writeZip, type ZipEntry, zipEntry } from './zip.ts';

const GROUP = NAMES.mavenGroup;
/** The oldest JUnit that the extension works with. The user's project brings its own. */
const JUNIT = [
  'org.junit.jupiter:junit-jupiter-api:5.9.3',
  'org.junit.platform:junit-platform-commons:1.9.3',
  'org.apiguardian:apiguardian-api:1.1.2',
];
/** Only to compile the parts for Spring, which no project without Spring loads. */
const SPRING = [
  ...['core', 'beans', 'context', 'test'].map((name) => `org.springframework:spring-${name}:7.1.1`),
  'org.springframework.kafka:spring-kafka-test:4.2.1',
  'org.apache.kafka:kafka-clients:3.9.1',
  'org.jspecify:jspecify:1.0.0',
];
const NO_TRANSITIVE = '<exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>';

/** Writes chronik-junit, and the POM of chronik-runtime, into a folder with the layout of a Maven repository. */
export function writeExtension(repository: string, work: string): void {
  const [sources, libraries, classes] = [join(ROOT, 'wrappers/java'), join(work, 'junit'), join(work, 'classes')];
  const dependencies = [...JUNIT, ...SPRING].map(
    (each) =>
      `<dependency>${coordinates(...(each.split(':') as [string, string, string]))}${NO_TRANSITIVE}</dependency>`,
  );
  writeFileSync(join(work, 'pom.xml'), pom('build', `<dependencies>${dependencies.join('')}</dependencies>`));
  run(work, 'mvn', '-q', '-B', 'dependency:copy-dependencies', `-DoutputDirectory=${libraries}`);
  const flags = ['--release', '25', '-Xlint:all', '-Werror', '-g', '-cp', join(libraries, '*'), '-d', classes];
  const files = globSync('**/*.java', { cwd: sources });
  run(sources, 'javac', ...flags, ...files);
  const javadoc = join(work, 'javadoc');
  const javadocFlags = ['-quiet', '-notimestamp', '-Xdoclint:all,-missing', '-cp', join(libraries, '*'), '-d', javadoc];
  run(sources, 'javadoc', ...javadocFlags, ...files);
  const resources = below('META-INF', folderEntries(join(sources, 'META-INF')));
  const licence = zipEntry('META-INF/LICENSE', readFileSync(join(ROOT, 'LICENSE')));
  publish(repository, 'chronik-junit', '.jar', [...folderEntries(classes), ...resources, licence]);
  publish(repository, 'chronik-junit', '-sources.jar', folderEntries(sources));
  publish(repository, 'chronik-junit', '-javadoc.jar', folderEntries(javadoc));
  // Maven chooses the profile by the machine of the user.
  const profiles = Object.entries(PLATFORMS).map(
    ([platform, { maven }]) => `
    <profile>
      <id>${platform}</id>
      <activation><os>${maven}</os></activation>
      <dependencies>
        <dependency>${coordinates(GROUP, 'chronik-runtime', VERSION)}<classifier>${platform}</classifier></dependency>
      </dependencies>
    </profile>`,
  );
  publish(repository, 'chronik-junit', '.pom', pom('chronik-junit', `<profiles>${profiles.join('')}\n  </profiles>`));
  publish(repository, 'chronik-runtime', '.pom', pom('chronik-runtime', '<packaging>pom</packaging>'));
}

export function writeRuntimeJar(repository: string, platform: Platform, runtime: readonly ZipEntry[]): void {
  // Names the folder that the jar is unpacked into, so that another build of the same version gets another one.
  const digest = createHash('sha256')
    .update(runtime.map(({ name, sha256 }) => name + sha256).join())
    .digest('hex');
  const id = zipEntry('id', `${VERSION}-${platform}-${digest.slice(0, 12)}`);
  publish(repository, 'chronik-runtime', `-${platform}.jar`, below(`chronik-runtime/${platform}`, [id, ...runtime]));
}

function publish(repository: string, artifact: string, suffix: string, content: string | readonly ZipEntry[]): void {
  const folder = join(repository, ...GROUP.split('.'), artifact, VERSION);
  const path = join(folder, `${artifact}-${VERSION}${suffix}`);
  mkdirSync(folder, { recursive: true });
  if (typeof content === 'string') writeFileSync(path, content);
  else writeZip(path, content);
  const bytes = readFileSync(path);
  for (const hash of ['md5', 'sha1']) writeFileSync(`${path}.${hash}`, createHash(hash).update(bytes).digest('hex'));
}

function coordinates(group: string, artifact: string, version: string): string {
  return `<groupId>${group}</groupId><artifactId>${artifact}</artifactId><version>${version}</version>`;
}

function pom(artifact: string, rest: string): string {
  return `<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  ${coordinates(GROUP, artifact, VERSION)}
  <name>${artifact}</name>
  <description>${DESCRIPTION}, for tests with JUnit. ${NEEDS_GLIBC}</description>
  <licenses><license><name>Apache-2.0</name><url>https://www.apache.org/licenses/LICENSE-2.0.txt</url></license></licenses>
  <developers><developer><name>${NAMES.developer ?? ''}</name></developer></developers>
  ${NAMES.repository === undefined ? '' : addresses(NAMES.repository)}
  ${rest}
</project>
`;
}

function addresses(repository: string): string {
  return `<url>${repository}</url>
  <scm>
    <connection>scm:git:${repository}.git</connection>
    <developerConnection>scm:git:${repository}.git</developerConnection>
    <url>${repository}</url>
  </scm>`;
}
