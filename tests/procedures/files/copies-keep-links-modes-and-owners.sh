# args: --scene one-machine
# source: recorded coreutils 9.1
mkdir -p /srv/t; cd /srv/t; mkdir -p a/sub b; echo x > a/sub/f; ln -s sub/f a/link; ln -s a dir; chmod 666 a/sub/f; chown -R nobody:nogroup a
cp -a a archive; cp -r a plain; cp -rL a followed; cp -a a/. b/
stat -c '%n: %F %a %U:%G' {archive,plain,followed,b}/{link,sub/f}
cp -r dir same; cp -r dir/ other; stat -c '%n: %F' same other
cp a/sub/f nowhere/; cp -r a nowhere/deeper; cp a/link a/sub/f; mv a/sub/f nowhere/
mkdir -p full/a/x; mv a full; echo "onto a full directory $?"
chown -h daemon a/link; stat -c '%U' a/link a/sub/f; chown root a/link; stat -c '%U' a/link a/sub/f
find dir; find -H dir -name f; realpath -s dir/link; realpath dir/link
runuser -u daemon -- touch a/sub/new; chmod 600 a/sub/f; runuser -u daemon -- cp a/sub/f /tmp/stolen
