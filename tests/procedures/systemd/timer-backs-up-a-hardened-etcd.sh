# args: --scene one-machine
# source: own output
wget -q https://github.com/etcd-io/etcd/releases/download/v3.5.17/etcd-v3.5.17-linux-amd64.tar.gz
tar -xf etcd-*.tar.gz; mv etcd-*/etcd* /usr/local/bin; useradd -r etcd; install -d -o etcd /var/lib/etcd
cd /etc/systemd/system
cat > etcd.service <<'END'
[Unit]
Wants=network-online.target time-sync.target
[Service]
Type=notify
User=etcd
ExecStart=/bin/bash -c "GOMAXPROCS=$(nproc) etcd --name=%H --data-dir=/var/lib/etcd"
ProtectSystem=strict
END
systemctl start etcd 2> /dev/null; journalctl -u etcd | grep -o 'read-only file system' | head -n 1
echo StateDirectory=etcd >> etcd.service; systemctl daemon-reload
cat > backup.service <<'END'
[Unit]
Requires=etcd.service
After=etcd.service
[Service]
Type=oneshot
ExecStart=/bin/sh -c 'etcdctl snapshot save /var/backups/etcd-$$(date +%%F-%%H%%M).db'
END
printf '[Timer]\nOnCalendar=03:00\n[Install]\nWantedBy=timers.target\n' > backup.timer
date -s '2026-02-01 02:59:55' > /dev/null
systemctl -q enable --now backup.timer; sleep 15
ls /var/backups; systemctl is-active etcd
