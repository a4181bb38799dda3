# args: --scene one-machine
# source: own output
cd /etc/systemd/system
unit() { local name=$1; shift; printf '%s\n' "$@" > "$name"; }
useradd -r app; useradd -r backup; mkdir /srv/a /srv/b; echo secret > /root/key
run() { unit s.service '[Service]' Type=oneshot StandardOutput=truncate:/var/log/s "${@:2}" "ExecStart=/bin/sh -c '$1'"
  systemctl reset-failed; systemctl start s 2> /dev/null || systemctl status s | grep -o 'status=2[0-9][0-9]/[A-Z]*' | head -n 1; cat /var/log/s; }
run 'touch /tmp/f; stat -c "%%U %%G %%a" /tmp/f; pwd' User=app Group=backup UMask=027 WorkingDirectory=/srv
echo readable > /srv/shared; chown backup:backup /srv/shared; chmod 640 /srv/shared
run 'cat /srv/shared' User=app SupplementaryGroups=backup
run whoami User=app 'ExecStartPre=+/bin/touch /etc/plus' 'ExecStartPre=!/bin/touch /etc/bang'
run whoami User=app PermissionsStartOnly=true 'ExecStartPre=/bin/touch /etc/only'; ls /etc/plus /etc/bang /etc/only
run 'stat -c "%%n %%U %%a" $$RUNTIME_DIRECTORY $$STATE_DIRECTORY $$CACHE_DIRECTORY $$LOGS_DIRECTORY $$CONFIGURATION_DIRECTORY; touch /var/lib/e/x' \
  User=app ProtectSystem=strict RuntimeDirectory=e StateDirectory=e CacheDirectory=e LogsDirectory=e ConfigurationDirectory=e \
  RuntimeDirectoryMode=0701 StateDirectoryMode=0700 CacheDirectoryMode=0703 LogsDirectoryMode=0704 ConfigurationDirectoryMode=0705
ls /run/e; run true RuntimeDirectory=e RuntimeDirectoryPreserve=yes; ls -d /run/e
probe='for d in /usr /etc /var /root /srv/a /srv/b; do (: > $$d/x) 2> /dev/null && echo -n "$$d "; done; echo .'
run "$probe" ProtectSystem=true ProtectHome=read-only
run "$probe" ProtectSystem=full ReadOnlyPaths=/srv/a InaccessiblePaths=/srv/b
run "$probe" ProtectSystem=strict 'ReadWritePaths=/srv/a -/nope'
run "$probe" ReadOnlyDirectories=/srv ReadWriteDirectories=/srv/b InaccessibleDirectories=/var
run 'cat /root/key' ProtectHome=yes
run true ReadWritePaths=/nope
run true Group=nosuch
run 'echo out; echo err >&2' StandardError=append:/var/log/err; cat /var/log/err
apt-get -qq install etcd > /dev/null 2>&1
run 'etcdctl put a b'; run 'etcdctl --command-timeout=1s put a b 2> /dev/null || echo unreachable' PrivateNetwork=yes
