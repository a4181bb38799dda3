# args: --scene one-machine
# source: recorded iptables 1.8.9
iptables -A INPUT -s 10.0.0.1,10.0.0.2 -j DROP
iptables -w -A INPUT -p tcp --dport 2380 -s 10.0.0.9/24 -j REJECT
iptables -I INPUT -i lo -j ACCEPT
iptables -A OUTPUT -p tcp -m multiport --dports 2379,2380 ! -d 10.0.0.3 -j DROP -m comment --comment 'no etcd'
iptables -I INPUT 2 -m conntrack --ctstate ESTABLISHED,RELATED -j ACCEPT
iptables -A INPUT -p tcp --sport 2379:2380 -j DROP
iptables -nL --line-numbers; iptables -L OUTPUT; iptables -S
iptables-save > /tmp/rules; iptables -F; iptables -S INPUT; iptables-restore < /tmp/rules
iptables -D INPUT -s 10.0.0.1/32 -j DROP; iptables -D INPUT 1; iptables -C INPUT -s 10.0.0.2 -j DROP && iptables -S INPUT
iptables -D INPUT -s 1.1.1.1 -j DROP; echo $?; iptables -D INPUT 9; iptables -A X -j DROP
iptables -A INPUT --dport 1 -j DROP; echo $?; iptables -A OUTPUT -i lo; iptables -P INPUT REJECT
