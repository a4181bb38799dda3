# args: --scene one-machine
# source: own output
# cfssl-newkey, from the same package as cfssl, works or says that it is not in this lab.
echo '{"CN":"etcd","hosts":["127.0.0.1"],"key":{"algo":"rsa","size":2048}}' > csr.json
cfssl-newkey csr.json 2>&1 | grep -q -E 'CERTIFICATE REQUEST|not in this lab'; echo "known $?"
