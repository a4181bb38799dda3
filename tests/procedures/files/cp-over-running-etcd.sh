# args: --scene one-machine
# source: recorded etcd 3.7.4, coreutils 9.1
# Linux refuses to write to the file of a running program, so an upgrade by cp needs a stop first (real 3.7.4, GNU cp).
wget -qO- https://github.com/etcd-io/etcd/releases/download/v3.7.4/etcd-v3.7.4-linux-amd64.tar.gz | tar xz --strip-components=1 -C /usr/local/bin
cp "$(command -v etcd)" mine; cp mine newer
./mine > log 2>&1 &
sleep 3
cp newer mine; echo "status $?"
cp -f newer mine; echo "status $?"
kill $!
