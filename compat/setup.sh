#!/usr/bin/env bash
# Installs the clients that the compatibility checks run: Debian packages, a Python environment, JavaScript packages,
# Go programs, an S3 server, Java jars and classes, the C load generator of the benchmark, and the library that makes disks slow and clocks jump.
# Idempotent; everything but the Debian packages goes to ${COMPAT_CACHE:-${XDG_CACHE_HOME:-~/.cache}/chronik-compat}.
#
#   compat/setup.sh                 all steps
#   compat/setup.sh python go       only these (of: debian python javascript go s3 java native corpus kubernetes kubelet windows arm64 musl keycloak iceberg postgres engines search-programs shippers actionlint azurite)
#
# A step that cannot be done prints its log and makes the whole command fail.
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
repo=$(dirname "$here")
cache=${COMPAT_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/chronik-compat}
mkdir -p "$cache/stamps" "$cache/logs" "$cache/bin"

# True when the step's inputs (files and words) are the ones it last succeeded with.
fresh() { [ "$(cat "$cache/stamps/$1" 2>/dev/null)" = "$2" ]; }
done_with() { printf '%s' "$2" > "$cache/stamps/$1"; }
digest() { cat "$@" | sha256sum | cut -c1-16; }

need() {
  command -v "$1" > /dev/null || { echo "setup: '$1' is not installed; $2" >&2; return 1; }
}

# Not the newest Python, for which lz4 and PyIceberg have no builds.
python=python$(cat "$repo/.python-version")

venv() { # folder, requirements
  need "$python" 'install it with its venv module'
  "$python" -m venv "$1"
  "$1/bin/pip" install --quiet --disable-pip-version-check -r "$2"
}

as_root() {
  if [ "$(id -u)" = 0 ]; then "$@"; else sudo -n "$@"; fi
}

debian() {
  local packages=(kcat chromium fonts-dejavu-core librdkafka-dev prometheus prometheus-alertmanager gcc libc6-dev iproute2 iptables nftables util-linux e2fsprogs buildah curl postgresql-client spin gnupg) missing=() package
  for package in "${packages[@]}"; do
    dpkg-query -W -f '${Status}' "$package" 2>/dev/null | grep -q 'ok installed' || missing+=("$package")
  done
  [ ${#missing[@]} -eq 0 ] && return 0
  as_root apt-get -o DPkg::Lock::Timeout=300 update
  # The checks start Prometheus and Alertmanager themselves; the packages must not.
  as_root env DEBIAN_FRONTEND=noninteractive RUNLEVEL=1 apt-get -o DPkg::Lock::Timeout=300 install -y \
    --no-install-recommends "${missing[@]}"
}

python() {
  local stamp
  stamp=$(digest "$here/clients/python/requirements.txt")-$python
  fresh python "$stamp" && return 0
  rm -rf "$cache/venv"
  venv "$cache/venv" "$here/clients/python/requirements.txt"
  done_with python "$stamp"
}

javascript() {
  local stamp
  stamp=$(digest "$here/package-lock.json")
  [ -d "$here/node_modules" ] && fresh javascript "$stamp" && return 0
  npm ci --prefix "$here" --ignore-scripts --no-audit --no-fund
  done_with javascript "$stamp"
}

go_clients() {
  need go 'install Go 1.27 or newer'
  # Go itself would link every program again for each commit and each clone.
  local stamp
  stamp=$({ go version; find "$here/clients/go" -type f -print0 | sort -z | xargs -0 cat; } | digest)
  fresh go "$stamp" && return 0
  # Go does not repeat a download that has timed out.
  (cd "$here/clients/go" && { go mod download || go mod download; } && go build -o "$cache/bin/" ./cmd/...)
  done_with go "$stamp"
}

# A real S3 server. Its first build takes six minutes of processor time.
s3_server() {
  need go 'install Go 1.27 or newer'
  local version=v1.8.0
  fresh s3 "$version" && [ -x "$cache/bin/versitygw" ] && return 0
  GOBIN=$cache/bin go install "github.com/versity/versitygw/cmd/versitygw@$version"
  done_with s3 "$version"
}

# Microsoft's emulator of Blob Storage; only when it is asked for.
azurite() {
  local package=azurite@3.38.0
  fresh azurite "$package" && return 0
  rm -rf "$cache/azurite"
  npm install --prefix "$cache/azurite" --silent --ignore-scripts --no-audit --no-fund "$package"
  done_with azurite "$package"
}

# Helm and an API server of Kubernetes, for the chart.
kubernetes() {
  need micromamba 'install it from conda-forge'
  local packages=(kubernetes-helm=4.2 kubernetes-server=1.34 kubernetes-client=1.34 etcd=3.4)
  fresh kubernetes "${packages[*]}" && return 0
  rm -rf "$cache/kubernetes"
  micromamba create --yes --quiet --prefix "$cache/kubernetes" --channel conda-forge "${packages[@]}"
  done_with kubernetes "${packages[*]}"
}

# What runs the pods of that API server. Debian's packages are only unpacked, since installing them would start services.
kubelet() {
  need micromamba 'install it from conda-forge'
  local packages=(kubernetes-node=1.34 coredns) debs=(containerd runc containernetworking-plugins) target=$cache/kubelet file
  fresh kubelet "${packages[*]} ${debs[*]}" && return 0
  rm -rf "$target"
  micromamba create --yes --quiet --prefix "$target" --channel conda-forge "${packages[@]}"
  cd "$target"
  apt-get download -o APT::Sandbox::User=root "${debs[@]}" || { as_root apt-get update && apt-get download -o APT::Sandbox::User=root "${debs[@]}"; }
  for file in *.deb; do dpkg-deb -x "$file" . && rm "$file"; done
  done_with kubelet "${packages[*]} ${debs[*]}"
}

# Wine, QEMU or a root with musl.
platform() { # name
  local stamp
  stamp=$(digest "$here/deployment/platforms/setup.sh")
  fresh "$1" "$stamp" && return 0
  rm -rf "${cache:?}/$1"
  bash "$here/deployment/platforms/setup.sh" "$1" "$cache/$1"
  done_with "$1" "$stamp"
}

# A real OpenID provider.
keycloak() {
  need mvn 'install Maven'
  local version=26.4.7
  fresh keycloak "$version" && return 0
  rm -rf "$cache/keycloak"
  mvn -q -B dependency:copy -Dartifact="org.keycloak:keycloak-quarkus-dist:$version:tar.gz" -DoutputDirectory="$cache/keycloak"
  tar -xzf "$cache"/keycloak/*.tar.gz -C "$cache/keycloak" --strip-components=1
  rm "$cache"/keycloak/*.tar.gz
  done_with keycloak "$version"
}

# Readers of Iceberg tables: PyIceberg and the Java library.
iceberg() {
  need mvn 'install Maven'
  local source=$here/web/iceberg target=$cache/iceberg stamp
  stamp=$(digest "$source/requirements.txt" "$source/pom.xml")-$python
  if ! fresh iceberg "$stamp"; then
    rm -rf "$target"
    venv "$target/venv" "$source/requirements.txt"
    mvn -q -B -f "$source/pom.xml" dependency:copy-dependencies -DoutputDirectory="$target/libs"
    done_with iceberg "$stamp"
  fi
  javac -nowarn -proc:none -d "$target/classes" -cp "$target/libs/*" "$source/ReadTables.java"
}

# elasticdump, ElastAlert and eland. The last two need different versions of Elasticsearch's client.
search_programs() {
  need micromamba 'install it from conda-forge'
  local source=$here/web/search-programs target=$cache/search-programs dump=elasticdump@6.131.1 stamp
  stamp=$(digest "$source/elastalert.txt" "$source/eland.txt")-$dump-$python
  if ! fresh search-programs "$stamp"; then
    rm -rf "$target"
    venv "$target/elastalert" "$source/elastalert.txt"
    # eland refuses Python 3.14.
    micromamba create --yes --quiet --prefix "$target/python" --channel conda-forge python=3.13
    python=$target/python/bin/python3 venv "$target/eland" "$source/eland.txt"
    npm install --prefix "$target" --silent --ignore-scripts --no-audit --no-fund "$dump"
    done_with search-programs "$stamp"
  fi
}

postgres_server() {
  compgen -G '/usr/lib/postgresql/*/bin/initdb' > /dev/null && return 0
  as_root apt-get -o DPkg::Lock::Timeout=300 update
  as_root env DEBIAN_FRONTEND=noninteractive RUNLEVEL=1 apt-get -o DPkg::Lock::Timeout=300 install -y --no-install-recommends postgresql
}

# PostgreSQL with psql, and its drivers for Python, Java and Go.
postgres() {
  need mvn 'install Maven'
  need go 'install Go 1.27 or newer'
  postgres_server
  local source=$here/web/postgres target=$cache/postgres jdbc=org.postgresql:postgresql:42.7.15 stamp
  stamp=$(digest "$source/requirements.txt")-$jdbc-$python
  if ! fresh postgres "$stamp"; then
    rm -rf "$target"
    venv "$target/venv" "$source/requirements.txt"
    mvn -q -B dependency:copy -Dartifact="$jdbc" -DoutputDirectory="$target/libs"
    done_with postgres "$stamp"
  fi
  javac -nowarn -proc:none -d "$target/classes" -cp "$target/libs/*" "$source/Jdbc.java"
  (cd "$source/pgx" && go build -buildvcs=false -o "$target/pgx" .)
}

# Programs that send logs. rsyslog and syslog-ng are only unpacked: they exclude each other, and would start as services.
shippers() {
  local requirements=$here/web/shippers/requirements.txt target=$cache/shippers stamp file
  local debs=(rsyslog rsyslog-elasticsearch libestr0 libfastjson4 syslog-ng-core syslog-ng-mod-http syslog-ng-scl libivykis0 libnet1 libpcre3 libwrap0)
  local packages=(@opentelemetry/sdk-logs@3.2.0 @opentelemetry/exporter-logs-otlp-http@0.303.0 winston@3.19.0 winston-elasticsearch@0.19.0)
  need go 'install Go 1.27 or newer'
  stamp="$(digest "$requirements" "$here"/web/shippers/collector/*) ${debs[*]} ${packages[*]} $python"
  fresh shippers "$stamp" && return 0
  rm -rf "$target"
  venv "$target/venv" "$requirements"
  npm install --prefix "$target" --silent --ignore-scripts --no-audit --no-fund "${packages[@]}"
  # Without optimization, which shortens the build.
  go build -C "$here/web/shippers/collector" -buildvcs=false -gcflags='all=-N -l' -ldflags='-s -w' -o "$target/usr/sbin/otelcol" .
  cd "$target"
  apt-get download -o APT::Sandbox::User=root "${debs[@]}" || { as_root apt-get update && apt-get download -o APT::Sandbox::User=root "${debs[@]}"; }
  for file in *.deb; do dpkg-deb -x "$file" . && rm "$file"; done
  done_with shippers "$stamp"
}

# Spark, Polars, ClickHouse and Daft, and Debezium with PostgreSQL.
engines() {
  need micromamba 'install it from conda-forge'
  need mvn 'install Maven'
  local source=$here/web/engines target=$cache/engines jdk=openjdk=21 stamp
  postgres_server
  stamp=$(digest "$source/requirements.txt" "$source/pom.xml")-$python-$jdk
  if ! fresh engines "$stamp"; then
    rm -rf "$target"
    venv "$target/venv" "$source/requirements.txt"
    mvn -q -B -f "$source/pom.xml" dependency:copy-dependencies -DoutputDirectory="$target/libs"
    mvn -q -B dependency:copy -Dartifact=org.apache.iceberg:iceberg-spark-runtime-4.1_2.13:1.12.0 -DoutputDirectory="$target/spark"
    # Iceberg has no library for a later Spark, and this one fails on Java 25.
    micromamba create --yes --quiet --prefix "$target/java" --channel conda-forge "$jdk"
    done_with engines "$stamp"
  fi
  javac -nowarn -proc:none -d "$target/classes" -cp "$target/libs/*" "$source/AvroConverter.java"
}

# The linter of the workflows in .github/.
actionlint() {
  need micromamba 'install it from conda-forge'
  [ -x "$cache/actionlint/bin/actionlint" ] && return 0
  micromamba create --yes --quiet --prefix "$cache/actionlint" --channel conda-forge actionlint
}

java_clients() {
  need mvn 'install Maven'
  need javac 'install a JDK 25 or newer'
  local jars=$cache/java/libs stamp
  stamp=$(digest "$here/clients/java/pom.xml")
  if ! fresh jars "$stamp"; then
    rm -rf "$jars"
    mvn -q -B -f "$here/clients/java/pom.xml" dependency:copy-dependencies -DoutputDirectory="$jars"
    # Clients of an older release, which use the first transaction protocol.
    mvn -q -B dependency:copy -Dartifact=org.apache.kafka:kafka-clients:3.9.2 -DoutputDirectory="$cache/java/older"
    done_with jars "$stamp"
  fi
  stamp=$stamp-$(digest "$here"/clients/java/src/*.java)
  if ! fresh classes "$stamp"; then
    rm -rf "$cache/java/classes"
    mkdir -p "$cache/java/classes"
    javac -Xlint:all,-serial,-processing -nowarn -d "$cache/java/classes" -cp "$jars/*" "$here"/clients/java/src/*.java
    cp "$here/clients/java/log4j2.properties" "$cache/java/classes/"
    done_with classes "$stamp"
  fi
  class_archive "$stamp"
  flink_clients "$stamp"
  kafka_3
}

# Archives the classes that every tool loads, most of them for logging. An archive fits only the JVM that wrote it.
class_archive() { # stamp of the jars
  local stamp
  stamp=$1-$(java -version 2>&1 | digest)
  fresh class-archive "$stamp" && return 0
  rm -f "$cache/java/classes.jsa"
  java -Xmx512m -XX:+UseSerialGC -XX:ArchiveClassesAtExit="$cache/java/classes.jsa" -cp "$cache/java/libs/*" \
    -Dlog4j2.configurationFile="$here/clients/java/log4j2.properties" org.apache.kafka.tools.TopicCommand --version
  done_with class-archive "$stamp"
}

# A broker of Kafka 3, as the source of a link.
kafka_3() {
  local pom=$here/clients/java/kafka-3-pom.xml stamp
  stamp=$(digest "$pom")
  fresh kafka-3 "$stamp" && return 0
  rm -rf "$cache/java/kafka-3"
  mvn -q -B -f "$pom" dependency:copy-dependencies -DoutputDirectory="$cache/java/kafka-3"
  done_with kafka-3 "$stamp"
}

# The newest Apache Kafka, for the published benchmark and the differential test; only when it is asked for.
newest_kafka() {
  local stamp
  stamp=$(digest "$repo/bench/kafka-pom.xml")
  fresh newest-kafka "$stamp" && return 0
  need mvn 'install Maven'
  rm -rf "$cache/java/newest"
  mvn -q -B -f "$repo/bench/kafka-pom.xml" dependency:copy-dependencies -DoutputDirectory="$cache/java/newest"
  done_with newest-kafka "$stamp"
}

# Kafka's broker for tests, as a peer of bench/first-record.ts; only when it is asked for.
embedded_kafka() {
  need mvn 'install Maven'
  rm -rf "$cache/java/embedded"
  mvn -q -B -f "$repo/bench/first-record/pom.xml" dependency:copy-dependencies -DoutputDirectory="$cache/java/embedded"
}

# Flink's Avro format, with jars of its own.
flink_clients() { # stamp of the other classes, which it uses
  local flink=$cache/java/flink source=$here/clients/java/flink stamp
  stamp=$(digest "$source/pom.xml")
  if ! fresh flink-jars "$stamp"; then
    rm -rf "$flink/libs"
    mvn -q -B -f "$source/pom.xml" dependency:copy-dependencies -DoutputDirectory="$flink/libs"
    done_with flink-jars "$stamp"
  fi
  stamp=$stamp-$1-$(digest "$source"/*.java)
  if ! fresh flink-classes "$stamp"; then
    rm -rf "$flink/classes"
    mkdir -p "$flink/classes"
    javac -nowarn -d "$flink/classes" -cp "$cache/java/classes:$cache/java/libs/*:$flink/libs/*" "$source"/*.java
    done_with flink-classes "$stamp"
  fi
}

native() {
  local source=$repo/bench/load/rdload.c faults=$here/support/faults.c stamp
  stamp=$(digest "$source" "$faults")
  fresh native "$stamp" && [ -x "$cache/bin/rdload" ] && [ -f "$cache/bin/faults.so" ] && return 0
  gcc -O2 -Wall -Wextra -std=gnu23 -shared -fPIC -o "$cache/bin/faults.so" "$faults" -ldl
  gcc -O2 -Wall -Wextra -std=gnu23 -o "$cache/bin/rdload" "$source" -lrdkafka -lpthread -lm
  done_with native "$stamp"
}

# The GNU Collaborative International Dictionary of English, about 40 MB of text once unpacked.
corpus() {
  local target=$cache/corpus/gcide.txt work
  [ -s "$target" ] && return 0
  mkdir -p "$cache/corpus"
  work=$(mktemp -d)
  chmod 755 "$work"
  (
    cd "$work"
    apt-get download -o APT::Sandbox::User=root dict-gcide || { as_root apt-get update && apt-get download -o APT::Sandbox::User=root dict-gcide; }
    dpkg-deb -x dict-gcide_*.deb unpacked
    gzip -dc < unpacked/usr/share/dictd/gcide.dict.dz > gcide.txt
  )
  mv "$work/gcide.txt" "$target"
  rm -rf "$work"
}

run_step() {
  case $1 in
    debian | python | javascript | native | corpus | kubernetes | kubelet | keycloak | iceberg | postgres | engines | shippers | actionlint | azurite) "$1" ;;
    search-programs) search_programs ;;
    windows | arm64 | musl) platform "$1" ;;
    go) go_clients ;;
    s3) s3_server ;;
    java) java_clients ;;
    newest-kafka) newest_kafka ;;
    embedded-kafka) embedded_kafka ;;
    *) echo "setup: no step '$1' (debian python javascript go s3 java native corpus kubernetes kubelet windows arm64 musl keycloak iceberg postgres engines search-programs shippers actionlint azurite newest-kafka embedded-kafka)" >&2; return 2 ;;
  esac
}

steps=("$@")
[ ${#steps[@]} -gt 0 ] || steps=(debian python javascript go s3 java native corpus kubernetes)

declare -A pids=()
failed=()
finish() { # step, process id
  if wait "$2"; then echo "setup: $1 ready"; else
    echo "setup: $1 FAILED; its log:" >&2
    tail -n 40 "$cache/logs/$1.log" >&2
    failed+=("$1")
  fi
}
start() { # step
  # Not in a condition, so that errexit stays in force inside the step.
  (set -e; run_step "$1") > "$cache/logs/$1.log" 2>&1 &
  pids[$1]=$!
}

# The C compiler and librdkafka's headers come with the Debian packages, so these go first.
for step in "${steps[@]}"; do
  if [ "$step" = debian ]; then start debian; finish debian "${pids[debian]}"; fi
done
for step in "${steps[@]}"; do
  if [ "$step" != debian ]; then start "$step"; fi
done
for step in "${steps[@]}"; do
  if [ "$step" != debian ]; then finish "$step" "${pids[$step]}"; fi
done
[ ${#failed[@]} -eq 0 ] || { echo "setup: failed: ${failed[*]}" >&2; exit 1; }
