#!/usr/bin/env bash
# Usage: install-programs.sh DIRECTORY
# Unpacks the container runtime, the CNI plugins and CoreDNS. Installing Debian's packages would start a system service.
set -euo pipefail
[ ! -x "$1/coredns/bin/coredns" ] || exit 0
mkdir -p "$1"
cd "$1"
DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends iptables libseccomp2 procps >/dev/null
apt-get download -qq catatonit containerd containernetworking-plugins runc
for package in ./*.deb; do
  dpkg --extract "$package" .
  rm "$package"
done
micromamba create --quiet -y -p "$PWD/coredns" -c conda-forge coredns
