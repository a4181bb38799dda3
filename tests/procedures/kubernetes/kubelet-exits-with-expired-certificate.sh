# args: --scene kubeadm
# source: own output
# Five minutes after its certificate has expired, a kubelet exits if the API server answers it.
# A worker's next one cannot start.
for name in node01 node02 controlplane; do lab clock $name +400d; done
ssh node02 iptables -A OUTPUT -p tcp --dport 6443 -j REJECT
kubeadm certs renew all --config kubeadm.yaml > /dev/null 2>&1
cp /etc/kubernetes/admin.conf .kube/config
sleep 320
for name in node01 node02; do
  ssh $name 'journalctl -u kubelet | grep -o "No valid client certificate[^.]*"; systemctl is-active kubelet'
done
systemctl is-active kubelet
reboot; sleep 20
journalctl -b -u kubelet | grep -c 'kubelet.conf is expired'
ssh node01 'systemctl restart kubelet; sleep 2; journalctl -u kubelet' | grep -oE '"(Unhandled Error|command failed)".*' | tail -2
rm /etc/kubernetes/kubelet.conf
kubeadm init phase kubeconfig kubelet --config kubeadm.yaml > /dev/null 2>&1
systemctl restart kubelet; sleep 60
kubectl get node controlplane --no-headers | awk '{print $2}'
openssl x509 -in /var/lib/kubelet/pki/kubelet-client-current.pem -noout -checkend 0

# With a bootstrap token, the kubelet requests a new certificate itself.
cp /etc/kubernetes/admin.conf bootstrap.conf
kubectl --kubeconfig bootstrap.conf config set-credentials new --token "$(kubeadm token create)" > /dev/null
kubectl --kubeconfig bootstrap.conf config set-context --current --user new > /dev/null
scp -q bootstrap.conf node01:/etc/kubernetes/bootstrap-kubelet.conf
ssh node01 'systemctl restart kubelet; sleep 20; journalctl -u kubelet | tail -1 | grep -o "Successfully.*"'
