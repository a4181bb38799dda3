# args: --scene one-machine
# source: documentation systemd.exec(5)
# systemd calls execve, which refuses a script without #!, so the unit fails with 203/EXEC (systemd.exec(5); execve checked on Linux).
echo 'touch /tmp/backup-ran' > /usr/local/bin/nightly; chmod +x /usr/local/bin/nightly
printf '[Service]\nType=oneshot\nExecStart=/usr/local/bin/nightly\n' > /etc/systemd/system/nightly.service
systemctl start nightly 2> /dev/null; echo "status $?"
systemctl show nightly -p ExecMainStatus
test -e /tmp/backup-ran || echo 'did not run'
