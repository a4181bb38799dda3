# args: --scene kubernetes-2022
# source: own output
# The steps of KodeKloud's first backup and restore lab.
for name in red blue; do kubectl create deployment $name --image=nginx --replicas=2; done
kubectl expose deployment red --port=80
kubectl rollout status deployment/blue > /dev/null

echo '# Find the release, the address and the certificates'
kubectl -n kube-system describe pod etcd-controlplane |
  grep -E 'Image:|--listen-client-urls|--cert-file|--trusted-ca-file' | tr -d ' '

echo '# The line from the course notes reaches etcdctl, which refuses the second slash'
files='--cacert /etc/kubernetes/pki/etcd/ca.crt --cert /etc/kubernetes/pki/etcd/server.crt --key /etc/kubernetes/pki/etcd/server.key'
for slash in / ''; do
  kubectl exec etcd-controlplane -n kube-system -- sh -c "ETCDCTL_API=3 etcdctl get / \
    --prefix --keys-only --limit=10 $slash $files" 2>&1 | grep -m 1 -E '^Error|/registry'
done

echo '# Back up, then lose the applications'
ETCDCTL_API=3 etcdctl --endpoints=https://[127.0.0.1]:2379 $files snapshot save /opt/snapshot-pre-boot.db 2> /dev/null
kubectl delete deployment red blue
kubectl delete service red
sleep 10
kubectl get deployments

echo '# Restore into a new directory and point the volume at it'
ETCDCTL_API=3 etcdctl snapshot restore /opt/snapshot-pre-boot.db --data-dir /var/lib/etcd-from-backup > /dev/null 2>&1
sed -i 's#path: /var/lib/etcd$#path: /var/lib/etcd-from-backup#' /etc/kubernetes/manifests/etcd.yaml
sleep 40
crictl ps --name etcd -q | wc -l
kubectl get deployments,services -o name
