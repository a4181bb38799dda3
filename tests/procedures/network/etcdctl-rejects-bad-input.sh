# args: --profile 3.7 --members 1
# source: own output
etcdctl downgrade validate ''
openssl genrsa -out key.pem 1024; etcdctl --cacert key.pem get a
etcdctl member add m --peer-urls 'http://[::1:2380'
etcdctl member add m --peer-urls 'http://a:2380/%zz'
etcdctl --endpoints '[127.0.0.1]:2379' put a 1
etcdctl --endpoints 'http://[127.0.0.1]:2379' --command-timeout 1s get a 2>&1 | grep -o 'dial tcp[^\\]*'
