# args: --profile 3.7 --members 1
# source: own output
echo x > f
openssl md5 f; openssl sha1 < f; openssl dgst -sha224 -r f; openssl dgst -MD5 -c f
openssl dgst -sha256 -binary f | openssl base64
openssl ecparam -name prime256v1 -out p256
openssl req -x509 -newkey ec:p256 -nodes -keyout ca.key -subj /CN=ca -set_serial 7 -out ca.crt 2> /dev/null
openssl ecparam -name prime256v1 -genkey -out a.key
cat > conf <<'END'
[req]
prompt = no
distinguished_name = name
req_extensions = asked
[name]
CN = a
[asked]
subjectAltName = DNS:asked
nsCertType = client
nsComment = "a comment"
[given]
authorityKeyIdentifier = keyid,issuer:always
subjectAltName = @names
[names]
DNS.1 = replaced
DNS.1 = given
END
openssl req -new -key a.key -config conf -out a.csr
openssl x509 -req -in a.csr -CA ca.crt -CAkey ca.key -copy_extensions copy -extfile conf -extensions given -out a.crt
openssl x509 -in a.crt -noout -ext subjectAltName,nsCertType,nsComment,authorityKeyIdentifier | grep -v keyid | sed 's/ $//'
openssl verify -CAfile ca.crt -purpose sslserver a.crt
# Renew a CA with its key, and turn a certificate back into a request.
openssl x509 -in ca.crt -signkey ca.key -days 3650 -out new.crt; openssl verify -CAfile new.crt a.crt
openssl x509 -in new.crt -noout -checkend 86400000
openssl x509 -x509toreq -in a.crt -signkey a.key | openssl req -noout -subject
openssl req -new -key a.key -subj /CN=b -CA ca.crt -CAkey ca.key | openssl x509 -noout -issuer
a=$(openssl x509 -pubkey -noout -in a.crt | openssl pkey -pubin -outform der | openssl sha256)
[ "$a" = "$(openssl pkey -in a.key -pubout -outform der | openssl sha256)" ] && echo same key
openssl req -new -key a.key -subj /CN=a -reqexts more -config <(cat /etc/ssl/openssl.cnf; printf '[more]\nsubjectAltName=DNS:c') |
  openssl req -noout -text | grep -o 'DNS:.*'
echo 'subjectAltName = $ENV::UNSET' > bad; openssl x509 -req -in a.csr -key a.key -extfile bad 2>&1 | head -n 1
openssl req -new -key a.key -subj /C=USA 2>&1 | tail -n 1
echo '{"CN": "old", "hosts": "a"}' | cfssl genkey -
echo '{"CN": "old"}' | cfssl gencert -initca -cn new - 2> /dev/null | cfssljson -bare c
cfssl gencert -renewca -ca c.pem -ca-key c-key.pem 2> /dev/null | cfssljson -bare d; ls d*; openssl x509 -in d.pem -noout -subject
