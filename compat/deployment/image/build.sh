#!/usr/bin/env bash
# build.sh FOLDER: builds deploy/Dockerfile. Leaves the files of the image in FOLDER/root, and its description in FOLDER/image.json.
# No registry of images is needed: node:26-slim is imitated by this machine's Node, npm, shell and C library.
set -euo pipefail
work=$1
checkout=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd)
export BUILDAH_ISOLATION=chroot TMPDIR=$work
buildah() { command buildah --root "$work/store" --runroot "$work/run" --storage-driver vfs "$@"; }

base=$(buildah from scratch)
root=$(buildah mount "$base")
mkdir -p "$root"/{usr/{bin,lib,lib64,local/{bin,lib/node_modules,etc}},etc/ssl,home/node,root,proc,dev,var/lib}
for folder in bin lib lib64; do ln -s "usr/$folder" "$root/$folder"; done
install -d -m 1777 "$root/tmp"
cp -L "$checkout/node_modules/node/bin/node" "$root/usr/local/bin/node"
for program in sh bash sleep env ln install readlink rm cat grep; do cp -L "$(type -P "$program")" "$root/usr/bin/"; done
libraries=$(dirname "$(ldd /bin/sh | grep -oE '/\S+/libc\.so\S*')")
ldd "$root/usr/local/bin/node" "$root"/usr/bin/* | grep -oE '(=> |^\s)/\S+' | grep -oE '/\S+' | sort -u | while read -r library; do
  # The image has no cache of the loader, which finds libraries in other folders here.
  case $library in */ld-linux*) target=$library ;; *) target=$libraries/${library##*/} ;; esac
  install -D "$library" "$root$target"
done
cp -L "$libraries"/lib{rt.so.1,util.so.1,dl.so.2,pthread.so.0} "$root$libraries/"
cp -r "$(dirname "$(readlink -f "$(command -v npm)")")/.." "$root/usr/local/lib/node_modules/npm"
ln -s ../lib/node_modules/npm/bin/npm-cli.js "$root/usr/local/bin/npm"
printf 'root:x:0:0::/root:/bin/sh\nnode:x:1000:1000::/home/node:/bin/sh\n' > "$root/etc/passwd"
printf 'root:x:0:\nnode:x:1000:\n' > "$root/etc/group"
chown 1000:1000 "$root/home/node"
# The build reaches the packages as this machine does.
echo "registry=$(npm config get registry)" > "$root/usr/local/etc/npmrc"
if [ -n "${NODE_EXTRA_CA_CERTS:-}" ]; then
  cp -L "$NODE_EXTRA_CA_CERTS" "$root/etc/ssl/registry.pem"
  echo 'cafile=/etc/ssl/registry.pem' >> "$root/usr/local/etc/npmrc"
fi
buildah config --env PATH=/usr/local/bin:/usr/bin "$base"
buildah commit --quiet --rm "$base" docker.io/library/node:26-slim > /dev/null

buildah bud --pull-never --format docker --file "$checkout/deploy/Dockerfile" --tag chronik "$checkout"
buildah inspect --type image chronik > "$work/image.json"
ln -s "$(buildah mount "$(buildah from --pull-never chronik)")" "$work/root"
