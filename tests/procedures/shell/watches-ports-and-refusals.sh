# args: --profile 3.7 --members 1
# source: own output
etcdctl watch k -w json | jq -r '.Events[].kv.value | @base64d' | sed 's/^/got /' &
sleep 1; etcdctl put k v > /dev/null; sleep 1; echo before the end; kill %1
(echo > /dev/tcp/localhost/2379) && echo open; : < /dev/tcp/127.0.0.1/2390; echo "rc $?"
echo 'GET / HTTP/1.0' > /dev/tcp/127.0.0.1/2379
printf 'echo a\r\n\r\n' > s; bash s > /dev/null
echo a | grep -P '\p{L}'; echo aa | sed 's/\(a\)\1/b/'; awk 'BEGIN { print 1 > "f" }'
echo 'a: &x 1' | yq .a; yq -n '.a | line_comment'
