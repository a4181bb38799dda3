# args: --scene one-machine
# source: documentation systemd.exec(5)
# A program for another processor fails at step EXEC with status 203 (kubernetes-the-hard-way issue 833; systemd.exec(5)).
wget -qO- https://github.com/etcd-io/etcd/releases/download/v3.6.4/etcd-v3.6.4-linux-arm64.tar.gz | tar xz --strip-components=1 -C /usr/local/bin
printf '[Service]\nType=notify\nExecStart=/usr/local/bin/etcd\n' > /etc/systemd/system/etcd.service
systemctl start etcd 2> /dev/null
journalctl -u etcd -o cat | grep -o -E 'Failed at step EXEC.*|status=.*'
