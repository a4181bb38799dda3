# args: --scene one-machine
# source: recorded coreutils 9.1, openssl 3.0.19
# date -d reads the end date as openssl prints it, which is how scripts count a certificate's days.
openssl req -x509 -newkey rsa:2048 -nodes -keyout k -out c -subj /CN=etcd -days 30 2> /dev/null
end=$(openssl x509 -in c -noout -enddate | cut -d= -f2)
echo $(( ($(date -d "$end" +%s) - $(date +%s) + 60) / 86400 ))
