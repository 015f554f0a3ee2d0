#!/usr/bin/env bash
# Builds the packages for another platform, and uses them in namespaces without a network: Windows' Node.js and Python under Wine,
# ARM64 under QEMU, or the npm package in a root that has only musl. Needs root, and the step of compat/setup.sh with the same name.
#
#   compat/deployment/platforms.sh windows|arm64|musl        RELEASE=FOLDER uses artifacts that are built already
set -euo pipefail
checkout=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
platform=${1:-}
tools=${COMPAT_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/chronik-compat}/$platform

prepare() { # what to build, then npm's options for the platform
  local release=${RELEASE:-$work/release} duckdb
  # shellcheck disable=SC2086
  [ -n "${RELEASE:-}" ] || node "$checkout/tools/release.ts" --unchecked --out "$release" $1
  duckdb=@duckdb/node-api@$(node -p "require('$checkout/package-lock.json').packages['node_modules/@duckdb/node-api'].version")
  local packages=("$duckdb")
  case $platform in
    windows) python3 -m zipfile -e "$release"/*win_amd64.whl "$work/wheel" ;;
    arm64)
      python3 -m zipfile -e "$release"/*aarch64.whl "$work/wheel"
      chmod +x "$work/wheel/chronik_stream/runtime/node"
      mkdir "$work/jars"
      find "$release/maven" \( -name '*-linux-arm64.jar' -o -name 'chronik-junit-*[0-9].jar' \) -exec cp {} "$work/jars" \;
      ;;
    musl) packages+=("chronik-stream@file:$(ls "$release"/*.tgz)") ;;
  esac
  cp "$checkout"/compat/deployment/platforms/{use-package.ts,test_fixture.py,pytest.ini,UseJar.java} "$work"
  echo '{ "type": "module" }' > "$work/package.json"
  npm install --prefix "$work" --ignore-scripts --no-audit --no-fund --loglevel=error "${@:2}" "${packages[@]}"
}

# The root in the cache stays unchanged.
mount_root() {
  mount --rbind /dev "$tools/root/dev"
  mount -t proc none "$tools/root/proc"
  mount --bind "$work" "$tools/root/work"
  for name in tmp home; do mkdir "$work/$name" && mount --bind "$work/$name" "$tools/root/$name"; done
}
in_root() { unshare --root="$tools/root" --wd=/work /bin/env -i HOME=/home PATH=/bin:/work/node_modules/.bin "$@"; }

# Node.js under Wine cannot write to a pipe of Linux.
wine() {
  local status=0
  in_root LC_ALL=C.UTF-8 WINEDEBUG=-all 'WINEDLLOVERRIDES=mscoree,mshtml,winedbg.exe=' 'PYTHONPATH=Z:\work\wheel;Z:\python-packages' \
    PYTHONDONTWRITEBYTECODE=1 /usr/lib/wine/wine64 "$@" < /dev/null > "$work/output" 2>&1 || status=$?
  grep -v -i -E "freetype|or equal to 2" "$work/output"
  return $status
}

windows() {
  mount_root
  wine /work/wheel/chronik_stream/runtime/node.exe use-package.ts wheel/chronik_stream/runtime
  wine /python/python.exe -m pytest --quiet test_fixture.py
}

arm64() {
  # In a user namespace, this registers the emulator for no other process. The bytes are the machine type of ELF.
  mount -t binfmt_misc none /proc/sys/fs/binfmt_misc
  printf '%s' ":aarch64:M:18:\xb7\x00::$tools/root/usr/bin/qemu-aarch64-static:F" > /proc/sys/fs/binfmt_misc/register
  # Newer processors have pointer authentication, which is slow to emulate.
  export QEMU_CPU=neoverse-n1 QEMU_LD_PREFIX=$tools/root/usr/aarch64-linux-gnu
  cd "$work"
  wheel/chronik_stream/runtime/node use-package.ts wheel/chronik_stream/runtime
  # Python and Java are those of this machine; the servers that they start are for ARM64.
  PYTHONPATH=wheel:$tools/python-packages python3 -m pytest --quiet test_fixture.py
  # The jar looks for the loader of glibc, which QEMU finds below its prefix.
  mkdir loader && cp "$QEMU_LD_PREFIX/lib/ld-linux-aarch64.so.1" loader
  mount -t overlay -o "lowerdir=$work/loader:/usr/lib" none /usr/lib
  java -Dos.arch=aarch64 -Dchronik.cache="$work/unpacked" -cp 'jars/*' UseJar.java
}

musl() {
  mount_root
  in_root chronik-server --version
  in_root node use-package.ts node_modules/chronik-stream
}

if [ "${2:-}" = inside ]; then
  work=$3
  ip link set lo up
  "$platform"
  exit
fi
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
namespaces=(--net --mount --pid --fork --mount-proc --kill-child)
case $platform in
  windows) prepare '--only python --platform win32-x64' --os=win32 --cpu=x64 ;;
  arm64) prepare '--platform linux-arm64' --os=linux --cpu=arm64 --libc=glibc; namespaces+=(--map-root-user) ;;
  musl) prepare '--only npm' --libc=musl ;;
  *) echo 'usage: compat/deployment/platforms.sh windows|arm64|musl' >&2; exit 2 ;;
esac
unshare "${namespaces[@]}" bash "${BASH_SOURCE[0]}" "$platform" inside "$work"
