# args: --scene one-machine
# source: recorded coreutils 9.1, findutils 4.9, grep 3.8
# Every recursive tool says which directory it could not read, and does the rest.
cd /tmp; mkdir -m 777 w; cd w; mkdir -p -m 777 top; mkdir -m 700 top/closed; echo x > top/closed/f; echo x > top/open
for line in 'find top -type f' 'grep -r x top' 'ls -R top' 'du -s top' 'chmod -R a+r top/closed' 'rm -r top' 'env -C top/closed true'; do
runuser -u nobody -- $line < /dev/null > /tmp/out 2>&1; echo "$line: $?"; grep -v '^[0-9]*	top' /tmp/out | sort
done
ls top
