# Packages are unpacked, not installed: no service starts, and the machine keeps its own.
set -euo pipefail
kind=$1 debian=$BED_HOME/debian
mkdir -p "$BED_HOME"/{bin,debs,images} "$debian"
cd "$BED_HOME"

# The cache stays below BED_HOME.
conda() { CONDA_PKGS_DIRS=$BED_HOME/conda-cache micromamba create -q -y -p "$BED_HOME/conda-$kind" --override-channels -c conda-forge "$@"; }

# A program of Debian's that needs libraries which were unpacked with it.
wrap() {
  printf '#!/bin/sh\nLD_LIBRARY_PATH="%s" XTABLES_LIBDIR="%s" exec "%s" %s "$@"\n' \
    "$libraries" "$debian/usr/lib/$triplet/xtables" "$debian/$2" "${3:-}" >"bin/$1"
  chmod +x "bin/$1"
}

# image NAME COMMAND_AS_JSON PROGRAM...: busybox and these programs, in an archive that Docker and containerd both load.
# The shell of busybox prefers its own ip and tc: call the real ones as /usr/bin/ip and /usr/bin/tc.
image() {
  local name=$1 command=$2 work=images/$1.work program applet
  shift 2
  [[ ! -e images/$name.tar ]] || return 0
  rm -rf "$work"
  mkdir -p "$work"/root/{bin,etc,usr/bin}
  mkdir -m 1777 "$work"/root/{tmp,data}
  cp "$debian/bin/busybox" "$work/root/bin/"
  for applet in $("$debian/bin/busybox" --list | grep -vx busybox); do ln -s busybox "$work/root/bin/$applet"; done
  # Libraries keep their paths, and the loader finds those outside its usual folders only through its cache.
  cp /etc/protocols /etc/ld.so.cache "$work/root/etc/"
  echo 'root:x:0:0::/:/bin/sh' >"$work/root/etc/passwd"
  echo 'root:x:0:' >"$work/root/etc/group"
  for program; do
    cp -L "$program" "$work/root/usr/bin/"
    { LD_LIBRARY_PATH=$libraries ldd "$program" 2>/dev/null || true; } | tr ' \t' '\n\n' | sed -n '\,^/,p' |
      while read -r library; do install -D "$library" "$work/root${library#"$debian"}"; done
  done
  if [[ $name == tools ]]; then
    cp -a "$debian/usr/lib/$triplet/xtables" "$work/root/usr/lib/$triplet/"
    install -D "/lib/$triplet/libm.so.6" "$work/root/lib/$triplet/libm.so.6"
    ln -s xtables-nft-multi "$work/root/usr/bin/iptables"
  fi
  tar -C "$work/root" -cf "$work/layer.tar" .
  cat >"$work/config.json" <<END
{"architecture": "$(dpkg --print-architecture)", "os": "linux", "config": {"Env": ["PATH=/usr/bin:/bin"], "Cmd": $command},
 "rootfs": {"type": "layers", "diff_ids": ["sha256:$(sha256sum "$work/layer.tar" | cut -d' ' -f1)"]}}
END
  # Named after localhost: a pull by mistake asks no registry.
  echo "[{\"Config\": \"config.json\", \"RepoTags\": [\"localhost/bed/$name:1\"], \"Layers\": [\"layer.tar\"]}]" >"$work/manifest.json"
  tar -C "$work" -cf "$work/image.tar" manifest.json config.json layer.tar
  mv "$work/image.tar" "images/$name.tar"
  rm -rf "$work"
}

triplet=$(uname -m)-linux-gnu
libraries=$debian/usr/lib/$triplet:$debian/lib/$triplet
if [[ ! -e debian.installed ]]; then
  apt-get update -qq
  (cd debs && apt-get -qq download docker.io containerd runc tini containernetworking-plugins busybox-static etcd-server \
    libdevmapper1.02.1 iptables libip4tc2 libip6tc2 libxtables12 libnetfilter-conntrack3 libnfnetlink0 libmnl0 \
    nftables libnftables1 libnftnl11 libjansson4 libedit2 iproute2 libbpf1 libelf1 ethtool)
  for package in debs/*.deb; do dpkg-deb -x "$package" "$debian"; done
  for name in ip{,6}tables{,-save,-restore}; do wrap "$name" usr/sbin/xtables-nft-multi "$name"; done
  wrap dockerd usr/sbin/dockerd
  wrap nft usr/sbin/nft
  wrap ip bin/ip
  ln -sf "$debian/usr/bin/tini-static" bin/docker-init
  touch debian.installed
fi
image pause '["tini-static", "--", "sleep", "2147483647"]' "$debian/usr/bin/tini-static"
image tools '["sh"]' "$debian"/usr/sbin/{nft,xtables-nft-multi} "$debian"/sbin/{tc,ethtool} "$debian/bin/ip" "$(command -v prlimit)"
image etcd '["etcd"]' "$debian/usr/bin/etcd"
image node '["node"]' "$(command -v node)"
image sidecar '["node"]' "$(command -v node)" "$debian/usr/sbin/nft" "$debian"/sbin/{tc,ethtool} "$debian"/bin/{ip,ss}

# Debian 12 has Docker 20.10. The programs of the suite forky run on it as they are, but for runc, which needs a newer glibc.
if [[ $kind == docker && ! -e forky.installed ]]; then
  mkdir -p forky/{lists/partial,debs,bin}
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Codename: bookworm' 'Origin: Debian' | sed -n 1p)
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror forky main" >forky/sources.list
  apt=(apt-get -qq -o "Dir::Etc::SourceList=$PWD/forky/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$PWD/forky/lists"
    -o "Dir::Cache=$PWD/forky")
  "${apt[@]}" update
  (cd forky/debs && "${apt[@]}" download docker.io docker-cli docker-buildx containerd)
  for package in forky/debs/*.deb; do dpkg-deb -x "$package" forky/root; done
  for name in docker dockerd docker-proxy docker-buildx containerd containerd-shim-runc-v2; do
    ln -sf "$(find "$PWD/forky/root" -name "$name" -type f -executable -path '*/usr/*' -print -quit)" forky/bin/
  done
  touch forky.installed
fi

[[ ! -e $kind.installed ]] || exit 0
if [[ $kind == docker ]]; then
  conda docker-compose=5.5
  ln -sf "$(find "$BED_HOME/conda-docker" -name docker-compose -type f | head -1)" bin/
else
  conda kubernetes-{server,node,client}=1.34
  ln -sf "$BED_HOME"/conda-kubernetes/bin/kube* bin/
fi
touch "$kind.installed"
