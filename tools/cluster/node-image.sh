#!/bin/bash
# Makes the offline node image; node-image.mjs calls it and keeps what is done.
#
#   node-image.sh make | prepare FOLDER    (make calls prepare)
#
# kind's own node image cannot be had where no registry answers. This one is made of Debian packages, following the Dockerfile in
# kind's images/base. The programs of Kubernetes are not in it: a folder beside it holds them, which every cluster mounts
# (kind.mjs), to avoid copying half a gigabyte. From the environment: CACHE, VERSION (of Kubernetes), COMPONENTS (that folder),
# KIND_FILES (what kind adds to a node), KIND_IMAGE (name of the result), and podman's settings.
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
repository=localhost/kube # podman looks nowhere else for "localhost/..."

make() {
  local packages=systemd-sysv,iptables,nftables,conntrack,iproute2,ethtool,socat,procps,kmod,mount,hostname,jq,tzdata
  packages+=,containerd,runc,containernetworking-plugins,catatonit
  mkdir -p "$CACHE/tmp"
  # What is mounted over in every container stays out, as do documentation files.
  TMPDIR=$CACHE/tmp mmdebstrap --variant=essential --include=$packages --format=tar --skip=output/dev \
    --dpkgopt=force-unsafe-io --dpkgopt=path-exclude=/usr/share/{doc,man,locale}/'*' \
    --customize-hook="'$here/node-image.sh' prepare \"\$1\"" bookworm - ${DEBIAN_MIRROR:-} |
    podman import -q --change 'ENTRYPOINT ["/usr/local/bin/entrypoint","/sbin/init"]' \
      --change 'ENV container=docker' --change 'STOPSIGNAL SIGRTMIN+3' - "$KIND_IMAGE"
}

prepare() {
  tree=$1
  copy_kind_files
  configure_containerd
  store_volumes
  trim_units
  gather_components
  name_components
}

copy_kind_files() {
  local from=$KIND_FILES name
  install -d "$tree"/{kind/bin,kind/manifests,etc/containerd,etc/sysctl.d,etc/kubernetes/manifests,etc/cni/net.d,opt/cni}
  install -d "$tree/etc/systemd/system/kubelet.service.d"
  install -m755 "$from/usr/local/bin/entrypoint" "$tree/usr/local/bin/"
  install -m755 "$from"/kind/bin/* "$tree/kind/bin/"
  install -m644 "$from/etc/crictl.yaml" "$tree/etc/"
  install -m644 "$from/etc/default/kubelet" "$tree/etc/default/"
  install -m644 "$from"/etc/sysctl.d/* "$tree/etc/sysctl.d/"
  install -m644 "$from"/etc/systemd/system/{containerd,kubelet,undo-mount-hacks}.service "$tree/etc/systemd/system/"
  install -m644 "$from/etc/systemd/system/kubelet.slice" "$tree/etc/systemd/system/"
  install -m644 "$from"/etc/systemd/system/kubelet.service.d/* "$tree/etc/systemd/system/kubelet.service.d/"
  # When neither iptables back end has rules yet, kind's entrypoint takes the legacy one. Our images hold nft only.
  sed -i 's/"${num_legacy_lines}" -ge/"${num_legacy_lines}" -gt/' "$tree/usr/local/bin/entrypoint"
  ln -sfn /usr/lib/cni "$tree/opt/cni/bin"   # where Debian keeps the network plug-ins
  for name in kubelet kubeadm kubectl; do ln -s /kind/components/usr/local/bin/$name "$tree/usr/bin/$name"; done
  install -D -m644 "$here/coredns-patch.json" "$tree/kind/patches/corednsdeployment+json.json"
  echo -n "$VERSION" >"$tree/kind/version"
  install -m644 "$here/storage-class.yaml" "$tree/kind/manifests/default-storage.yaml"
}

configure_containerd() {
  # Debian keeps containerd elsewhere. Without CAP_SYS_RESOURCE, which containers on some hosts lack, a unit that
  # raises a limit or lowers its OOM score does not start.
  sed -i -e 's#/usr/local/bin/containerd#/usr/bin/containerd#' -e '/^OOMScoreAdjust/d' -e '/^Limit/d' \
    "$tree/etc/systemd/system/containerd.service"
  # restrict_oom_score_adj: for the same reason no pod may have a lower score than containerd itself.
  # SystemdCgroup = false: cgroupfs, as kind.mjs tells the kubelet.
  cat >"$tree/etc/containerd/config.toml" <<T
version = 2
oom_score = 0
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "$(component_names | grep /pause:)"
  tolerate_missing_hugepages_controller = true
  restrict_oom_score_adj = true
  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = "/usr/lib/cni"
    conf_dir = "/etc/cni/net.d"
  [plugins."io.containerd.grpc.v1.cri".containerd]
    discard_unpacked_layers = true
    snapshotter = "overlayfs"
    default_runtime_name = "runc"
    [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
      runtime_type = "io.containerd.runc.v2"
      base_runtime_spec = "/etc/containerd/cri-base.json"
      [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
        SystemdCgroup = false
T
  # The base of every pod's container: with kind's mount hook, and again without raised limits. The other hook opens new volumes
  # to every user: the kubelet applies fsGroup to no hostPath volume, and pods run as non-root.
  chroot "$tree" ctr oci spec | chroot "$tree" jq '
    .hooks.createRuntime += [{"path": "/kind/bin/open-volumes.sh"}] |
    .hooks.createContainer += [{"path": "/kind/bin/mount-product-files.sh"}] | del(.process.rlimits)' \
    >"$tree/etc/containerd/cri-base.json"
  cat >"$tree/kind/bin/open-volumes.sh" <<'T'
#!/bin/sh
[ ! -d /tmp/hostpath_pv/ ] || exec find /tmp/hostpath_pv/ -mindepth 1 -maxdepth 1 -perm 750 -exec chmod 777 {} +
T
  chmod 755 "$tree/kind/bin/open-volumes.sh"
}

# Volumes (storage-class.yaml) are made below /tmp, which is in memory: a link leads to the disk.
store_volumes() {
  cat >"$tree/etc/systemd/system/kubelet.service.d/20-volumes.conf" <<'T'
[Service]
ExecStartPre=/bin/sh -c 'mkdir -p /var/lib/volumes && ln -sfn /var/lib/volumes /tmp/hostpath_pv'
T
}

# Units that make no sense in a container: consoles, udev, temporary files over kind's mounts.
trim_units() {
  local units=$tree/lib/systemd/system
  rm -f "$units"/{multi-user,local-fs,basic}.target.wants/* "$units"/sockets.target.wants/*{udev,initctl}*
  rm -f "$units/sysinit.target.wants/systemd-tmpfiles-setup.service" "$tree"/etc/systemd/system/*.wants/*
  echo ReadKMsg=no >>"$tree/etc/systemd/journald.conf"
  chroot "$tree" systemctl -q enable kubelet containerd undo-mount-hacks
  chroot "$tree" systemctl -q mask systemd-binfmt
}

# --- the programs of Kubernetes ---------------------------------------------------------------------------------

# The file system of the components' image: all programs, as links to the same files where the cache is one disk.
gather_components() {
  local libraries=usr/lib/$(uname -m)-linux-gnu name file
  rm -rf "$COMPONENTS"
  mkdir -p "$COMPONENTS"/{usr/local/bin,usr/sbin,usr/bin,usr/lib64,$libraries,usr/share,tmp,etc,run,proc,sys,dev}
  chmod 1777 "$COMPONENTS/tmp"
  for name in sbin bin lib lib64; do ln -s usr/$name "$COMPONENTS/$name"; done
  for name in kubelet kubeadm kubectl etcd coredns kube-{apiserver,controller-manager,scheduler,proxy}; do
    file=$(readlink -f "$CACHE/bin/$name")
    # Those of kube/ are one file with many names.
    [ -e "$COMPONENTS/usr/local/bin/${file##*/}" ] || cp -l "$file" "$COMPONENTS/usr/local/bin/"
    [ "${file##*/}" = $name ] || ln -s "${file##*/}" "$COMPONENTS/usr/local/bin/$name"
  done
  cp "$tree/usr/bin/catatonit" "$COMPONENTS/usr/bin/"
  cp "$here/Corefile" "$COMPONENTS/etc/"
  cp -a "$tree/usr/share/zoneinfo" "$COMPONENTS/usr/share/" # the API server knows time zones by these files
  copy_iptables $libraries
}

# kube-proxy runs iptables. Its plug-ins need libraries of their own: without libm the first Service with two
# endpoints ("statistic" rules) stops kube-proxy's updates, and until then everything seems well.
copy_iptables() {
  local libraries=$1 name
  cp "$tree"/usr/sbin/{xtables-nft-multi,conntrack,nft} "$COMPONENTS/usr/sbin/"
  for name in {ip,ip6}tables{,-save,-restore}; do ln -s xtables-nft-multi "$COMPONENTS/usr/sbin/$name"; done
  cp -a "$tree/$libraries/xtables" "$COMPONENTS/$libraries/"
  (cd "$tree" && ls usr/sbin/{xtables-nft-multi,conntrack,nft} "$libraries"/xtables/*.so) |
    while read -r name; do chroot "$tree" ldd "/$name" || true; done |
    grep -o '/[^ ]*\.so[^ ]*' | sort -u |
    while read -r name; do cp -L "$tree$name" "$COMPONENTS/usr${name#/usr}"; done
}

# kubeadm says which images it will start; asking it keeps the names and tags right. kind.mjs tells it the tag of etcd.
component_names() {
  "$CACHE/bin/kubeadm" config images list --kubernetes-version "$VERSION" --image-repository $repository 2>/dev/null |
    sed 's/\(etcd\):.*/\1:local/'
}

# One image goes by all these names. Its only layer is empty here: the components are mounted over the folder that containerd unpacks
# it to. What is started in it is named by the pods, except for the container that holds a pod's namespaces: podman's own init.
name_components() {
  local work=$CACHE/preload pid
  rm -rf "$work"
  mkdir -p "$work/image" "$tree/var/lib/containerd"
  tar -cf "$work/image/layer.tar" -T /dev/null
  cat >"$work/image/config.json" <<J
{ "architecture": "$(dpkg --print-architecture)", "os": "linux",
  "config": { "Env": ["PATH=/usr/local/bin:/usr/sbin:/usr/bin"], "Entrypoint": ["catatonit", "-P"] },
  "rootfs": { "type": "layers", "diff_ids": ["sha256:$(sha256sum <"$work/image/layer.tar" | cut -d' ' -f1)"] } }
J
  cat >"$work/image/manifest.json" <<J
[{ "Config": "config.json", "RepoTags": [$(component_names | sed 's/.*/"&"/' | paste -sd,)], "Layers": ["layer.tar"] }]
J
  cat >"$work/config.toml" <<T
version = 2
root = "$tree/var/lib/containerd"
state = "$work/state"
oom_score = 0
disabled_plugins = ["io.containerd.grpc.v1.cri"]
[grpc]
  address = "$work/socket"
T
  containerd --config "$work/config.toml" &
  pid=$!
  trap 'kill $pid' EXIT # also when this script is cut short
  for _ in $(seq 100); do
    ctr -a "$work/socket" version >/dev/null 2>&1 && break
    sleep .1
  done
  tar -C "$work/image" -c manifest.json config.json layer.tar |
    ctr -a "$work/socket" -n k8s.io images import --snapshotter overlayfs -
  kill $pid
  trap - EXIT
  wait $pid || true
  rm -rf "$work"
  # kind.mjs names this folder.
  [ -d "$tree/var/lib/containerd/io.containerd.snapshotter.v1.overlayfs/snapshots/1/fs" ]
}

"$@"
