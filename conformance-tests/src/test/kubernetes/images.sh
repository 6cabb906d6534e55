#!/usr/bin/env bash
# Builds the images of the test cluster without a network, as archives in DIRECTORY/images:
#   localhost/application:test  Python with redis-py; by default it only waits, so it is the pods' pause image too
#   localhost/cartwheel:TAG     from the Dockerfile of an unpacked archive, on a stand-in for debian:13-slim
# usage: images.sh DIRECTORY TAG=ARCHIVE...
set -eu
[ $$ = 1 ] || exec unshare --net --mount --pid --fork --mount-proc --kill-child "$0" "$@"
. "$(dirname "$0")/common.sh"
images="$(readlink -m "$1")/images" store="$installed/kubernetes/buildah"
# The packages that the Dockerfile installs. They are mounted during a build, and stay out of the image.
repository=/var/local/packages

buildah() { command buildah --root "$store/layers" --runroot /run/buildah --storage-driver overlay "$@"; }

import() { # name, directory, options of buildah config...
  local container
  container="$(buildah from scratch)"
  tar -C "$2" --exclude=".$repository/*" --exclude='./usr/share/doc/*' --exclude='./usr/share/locale/*' -c . |
    tar -C "$(buildah mount "$container")" -x
  buildah config --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "${@:3}" "$container"
  buildah commit --quiet --rm "$container" "localhost/$1" >/dev/null
}

# The store keeps the layers with Debian and Java for later runs, until one of the Debian systems is made again.
import_systems() {
  [[ ! $store/complete -nt $installed/debian-root$repository/requested ||
    ! $store/complete -nt $installed/kubernetes/application/.complete ]] || return 0
  rm -rf --one-file-system "$store"
  import debian:13-slim "$installed/debian-root"
  # The Dockerfiles of earlier releases ask for this one.
  buildah tag localhost/debian:13-slim localhost/debian:12-slim
  import application:test "$installed/kubernetes/application" --entrypoint '["catatonit", "-P"]'
  touch "$store/complete"
}

save() { # image
  rm -f "$images/${1/:/-}.tar"
  buildah push --quiet "localhost/$1" "docker-archive:$images/${1/:/-}.tar:localhost/$1"
}

mount -t tmpfs tmpfs /run
ip link set lo up
mkdir -p "$images"
import_systems
save application:test
for build in "${@:2}"; do
  buildah build --layers --format docker --pull-never --isolation chroot --tag "localhost/cartwheel:${build%%=*}" \
    --volume "$(readlink -f "$installed/debian-root")$repository:$repository:ro" "${build#*=}"
  save "cartwheel:${build%%=*}"
done
# Removes the layers of earlier builds.
buildah rmi --prune >/dev/null
