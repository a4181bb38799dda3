# args: --scene one-machine
# source: own output
cd /etc/systemd/system
unit() { local name=$1; shift; printf '%s\n' "$@" > "$name"; }
mkdir -p a@.service.d /usr/lib/systemd/system/a@.service.d a@two.service.d
unit /lib/systemd/system/a@.service '[Unit]' 'Description=Member %i' 'Documentation=man:etcd' \
  '[Service]' 'ExecStart=/bin/sleep 1000' '[Install]' WantedBy=multi-user.target DefaultInstance=one
unit a@.service.d/10-a.conf '[Service]' Environment=X=10
unit /lib/systemd/system/a@.service.d/10-a.conf '[Service]' Environment=HIDDEN=1
unit /lib/systemd/system/a@.service.d/20-b.conf '[Service]' Environment=X=20
unit a@two.service.d/15-c.conf '[Service]' Environment=X=15
systemctl show -P Environment a@two
systemctl enable a@.service; systemctl start a@one a@two; systemctl start a@
systemctl list-units --no-legend --plain 'a@*'
systemctl status a@one -n 0 | head -n 8
systemctl stop 'a@*'; systemctl is-active a@one a@two; systemctl disable a@.service
unit b.service '[Service]' 'ExecStart=/bin/sleep 1000' '[Install]' Alias=c.service Also=d.service
unit d.service '[Service]' 'ExecStart=/bin/sleep 1000' '[Install]' RequiredBy=b.service
systemctl enable b; systemctl start c; systemctl is-active b d; systemctl is-enabled b c d
systemctl disable --now b
systemctl mask a@one; systemctl start a@one; systemctl unmask a@one; systemctl mask b
