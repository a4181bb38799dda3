# args: --scene one-machine
# source: own output
cd /etc/systemd/system
unit() { local name=$1; shift; printf '%s\n' "$@" > "$name"; }
date -s '2026-03-02 06:23:30' > /dev/null; cd /tmp; useradd -r etcd
printf '#!/bin/sh\necho ran\n' > /usr/local/bin/backup; chmod +x /usr/local/bin/backup
crontab -l; echo '61 * * * * true' | crontab -; printf '* * * * * true' | crontab -
crontab - <<'END'
24 6 * * * backup > /tmp/path 2>&1
24 6 * * * echo $(date +%F) > /tmp/percent
24 6 * * * date +\%F > /tmp/escaped
24 6 * * * cat > /tmp/input%one%two
END
(crontab -l; echo PATH=/usr/local/bin:/usr/bin; echo '*/2 * * * mon backup > /tmp/found') | crontab -
echo '* * * * * etcd whoami >> /tmp/user' > /etc/cron.d/good
echo '* * * * * root touch /tmp/never' | tee /etc/cron.d/dotted.cron > /etc/cron.d/open; chmod 666 /etc/cron.d/open
echo '* * * * * touch /tmp/never' > /etc/cron.d/no-user
echo '25 6 * * * root touch /tmp/system' >> /etc/crontab
printf '#!/bin/sh\ntouch /tmp/$(basename $0)\n' | tee /etc/cron.daily/daily > /etc/cron.daily/never.sh; chmod +x /etc/cron.daily/*
sleep 100; ls; grep -o 'backup: .*not found' path | cut -c 1-7; cat escaped input found user
journalctl -u cron -o cat --until 06:24:30
systemctl is-active cron; service cron stop; sleep 120; wc -l < user; systemctl start cron; sleep 60; wc -l < user
crontab -r; crontab -l
