# shellcheck shell=bash
# The tools of scripts/test-containers. scripts/install sources this file, and calls `install_container_tools`.
# shellcheck disable=SC2154

install_container_tools() {
  local folder="$tools/containers" package
  command -v micromamba >/dev/null || die "cannot find micromamba; install it, since Debian has no Kubernetes"
  install_conda containers kubelet podman kubernetes-{server,client}=1.34 etcd coredns podman=5 docker-compose \
    kubernetes-helm=3
  install_conda helm helm helm kubernetes-helm=4
  # These are only unpacked. Installed, they would start a service, and replace Docker's containerd or BusyBox.
  if [[ ! -x $folder/usr/bin/containerd || ! -x $folder/usr/sbin/runc ]]; then
    as_root apt-get update -q
    for package in aardvark-dns busybox-static runc containerd; do
      (cd "$folder" && apt-get download -qq "$package" && dpkg-deb --extract "$package"_*.deb . && rm "$package"_*.deb)
    done
  fi
  build_debian_image
}
