# args: --scene one-machine
# source: own output
r=https://github.com/etcd-io/etcd/releases
curl -s https://api.github.com/repos/etcd-io/etcd/releases/latest | grep browser_download_url | grep amd64 |
  cut -d '"' -f 4 | wget -qi -; ls
curl -sL -o /dev/null -w '%{url_effective}\n' $r/latest
curl -sLO https://dl.k8s.io/release/stable.txt; echo "rc $?"
wget -q $r/download/v3.2.9/etcd-v3.2.9-linux-amd64.tar.gz; echo "rc $?"
# These fail on a real machine too.
curl -fsSL $r/download//etcd--linux-amd64.tar.gz
curl -sS http://etcd-1.cluster.local:2379/version
