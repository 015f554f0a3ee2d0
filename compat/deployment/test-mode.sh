#!/usr/bin/env bash
# Builds the release artifacts for this machine, and runs examples/ and the checks of each action of the test mode from
# them, outside the checkout. Python, Java and Go find no Node.js on their PATH. `sequences` runs generated tests
# with five clients that keep running, from the checkout and with the clients of compat/setup.sh.
#
#   compat/deployment/test-mode.sh [typescript] [python] [java] [go] [sequences]     RELEASE=FOLDER uses artifacts that are built already
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
cache=${COMPAT_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/chronik-compat}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
release=${RELEASE:-$work/release}
[ -n "${RELEASE:-}" ] || node "$root/tools/release.ts" --unchecked --platform "$(node -p 'process.platform + "-" + process.arch')" --out "$release"
cp -r "$root/examples/." "$root/compat/deployment/test-mode" "$work"

mkdir "$work/no-node"
printf '#!/bin/sh\necho "this must work without Node.js" >&2\nexit 127\n' > "$work/no-node/node"
chmod +x "$work/no-node/node"
without_node() { PATH=$work/venv/bin:$work/no-node:$PATH "$@"; }
name_of() { node -p "require('$root/tools/release/names.ts').NAMES.$1"; }

install_wheel() {
  [ -d "$work/venv" ] && return 0
  python3 -m venv "$work/venv"
  without_node pip install --quiet --disable-pip-version-check --no-index --find-links "$release" "$(name_of pypi)"
}

typescript() {
  cd "$work/typescript"
  npm install --silent --no-audit --no-fund "chronik-stream@file:$(ls "$release"/*.tgz)"
  KAFKAJS_LOG_LEVEL=nothing KAFKAJS_NO_PARTITIONER_WARNING=1 npm test --silent
}

python() {
  install_wheel
  without_node pip install --quiet --disable-pip-version-check -c <(sed 's/\[.*\]//' "$root/compat/clients/python/requirements.txt") confluent-kafka pytest
  # What pip gets on a system without a wheel, such as Alpine.
  refusal=$(without_node pip install --no-index "$release"/*.tar.gz 2>&1) && { echo 'the source package was installed'; exit 1; }
  grep -q 'needs glibc' <<< "$refusal"
  for folder in python test-mode; do (cd "$work/$folder" && without_node pytest --quiet --durations=3); done
}

java() {
  group=$(name_of mavenGroup)
  # Maven would use an earlier build of the same version.
  rm -rf "$cache/maven/${group//.//}"/chronik-{junit,runtime}
  # The example has no spring-kafka-test, which must stay optional.
  cp -r "$work/java/src/test/resources" "$work/test-mode/java/src/test"
  for folder in java test-mode/java; do
    cd "$work/$folder"
    without_node mvn -B -q test -Dmaven.repo.local="$cache/maven" -Dchronik.repository="file://$release/maven" -Dchronik.group="$group" \
      -Dchronik.version="$(node -p "require('$root/package.json').version")" -Dchronik.cache="$work/unpacked"
    grep -h 'Tests run' target/surefire-reports/*.txt
  done
  # The bundle for Maven Central, signed with a key that is thrown away.
  cp -r "$release/maven" "$work/signed"
  export GNUPGHOME=$work/keys GPG_PASSPHRASE=test
  mkdir -m 700 "$GNUPGHOME"
  trap 'gpgconf --kill gpg-agent' EXIT
  gpg --quiet --batch --pinentry-mode loopback --passphrase test --quick-generate-key test@example.com ed25519
  node "$root/tools/maven-bundle.ts" --trial "$work/signed" "$work/bundle.zip"
  python3 -m zipfile -e "$work/bundle.zip" "$work/bundle"
  find "$work/bundle" \( -name '*.pom' -o -name '*.jar' \) -print0 | xargs -0 -I{} gpg --quiet --verify {}.asc {}
}

go() {
  install_wheel
  cd "$work/go"
  without_node env go test -count=1 ./...
}

sequences() {
  for nodes in 1 3; do node "$root/compat/deployment/test-mode/sequences/run.ts" --tests 25 --nodes $nodes; done
}

[ $# -gt 0 ] || set -- typescript python java go sequences
for language in "$@"; do
  case $language in
    typescript | python | java | go | sequences) ("$language") ;;
    *) echo "test-mode: there is no example for '$language'" >&2; exit 2 ;;
  esac
  echo "$language: passed after $SECONDS s"
done
