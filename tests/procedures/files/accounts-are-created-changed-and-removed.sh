# args: --scene one-machine
# source: recorded shadow 4.13, coreutils 9.1
groupadd -g 2379 store; groupadd store; echo "again $?"; groupadd -f store; echo "forced $?"
useradd store; echo "name of a group $?"
useradd -g nosuch keeper; echo "unknown group $?"
useradd -u 2379 -g store -s /sbin/nologin -d /srv/keeper -m -c 'etcd user' keeper
grep '^keeper:' /etc/passwd; stat -c '%U %G' /srv/keeper
groupadd -g 2400 certs; usermod -aG certs keeper; id keeper; groups keeper
echo key > /srv/key; chown :certs /srv/key; chmod 640 /srv/key
runuser -u keeper -- cat /srv/key
su keeper -c true; su -s /bin/sh keeper -c 'id -Gn; chgrp certs /srv/keeper; chgrp root /srv/keeper; chmod 644 /srv/key'
usermod -G '' keeper; runuser -u keeper -- cat /srv/key
groupdel store; echo "primary group $?"
userdel keeper; groupdel store; id keeper; stat -c '%u:%g %G' /srv/keeper
chown keeper /srv/key; chown root:store /srv/key; chown -v 7777:7777 /srv/key; chgrp -c certs /srv/key
install -d -o daemon -g certs -m 2750 /srv/data; touch /srv/data/f; stat -c '%a %U %G %n' /srv/data /srv/data/f
find /srv/data -group certs ! -user daemon
