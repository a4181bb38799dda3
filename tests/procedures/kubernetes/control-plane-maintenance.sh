# args: --scene kubeadm
# source: own output
P=/etc/kubernetes/pki
export ETCDCTL_CACERT=$P/etcd/ca.crt ETCDCTL_CERT=$P/etcd/server.crt ETCDCTL_KEY=$P/etcd/server.key

echo '# A CronJob takes a backup, on demand and on schedule'
kubectl apply -f - <<'END'
apiVersion: batch/v1
kind: CronJob
metadata: {name: backup}
spec:
  schedule: '* * * * *'
  jobTemplate:
    spec:
      template:
        spec:
          hostNetwork: true
          restartPolicy: Never
          nodeSelector: {node-role.kubernetes.io/control-plane: ''}
          tolerations: [{operator: Exists}]
          containers:
          - name: backup
            image: registry.k8s.io/etcd:3.7.4-0
            command: [etcdctl, --cacert=/pki/ca.crt, --cert=/pki/server.crt, --key=/pki/server.key, snapshot, save, /backup/$(POD).db]
            env: [{name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
            volumeMounts: [{name: pki, mountPath: /pki, readOnly: true}, {name: backup, mountPath: /backup}]
          volumes:
          - {name: pki, hostPath: {path: /etc/kubernetes/pki/etcd}}
          - {name: backup, hostPath: {path: /var/backups/etcd, type: DirectoryOrCreate}}
END
kubectl create job now --from=cronjob/backup
kubectl create job never --from=cronjob/missing
kubectl wait --for=condition=Complete job/now
until ls /var/backups/etcd/backup-*.db > /dev/null 2>&1; do sleep 5; done
ls /var/backups/etcd | cut -d- -f1
kubectl delete cronjob backup

echo '# The API server serves a renewed certificate without a restart'
kubeadm certs renew apiserver > /dev/null
served=$(echo | openssl s_client -connect 127.0.0.1:6443 2> /dev/null | openssl x509 -noout -serial)
[ "$served" = "$(openssl x509 -noout -serial -in $P/apiserver.crt)" ] && echo renewed

echo '# A static pod with an unsupported field warns on the console'
echo '{apiVersion: v1, kind: Pod, metadata: {name: s}, spec: {hostPID: true, containers: [{name: c, image: nginx}]}}' \
  > /etc/kubernetes/manifests/s.yaml
sleep 3

echo '# kubeadm init over restored data'
kubectl create configmap kept
kubectl -n kube-system scale deployment coredns --replicas=1
etcdctl snapshot save s.db > /dev/null 2>&1
cp -r $P pki
kubeadm reset -f > /dev/null 2>&1
cp -r pki/* $P/
etcdutl snapshot restore s.db --data-dir /var/lib/etcd > /dev/null 2>&1
kubeadm init --config kubeadm.yaml 2>&1 | grep ERROR
kubeadm init --config kubeadm.yaml --ignore-preflight-errors=DirAvailable--var-lib-etcd 2>&1 | grep -E 'addon:|error|success'
kubectl get configmap kept -o name
kubectl -n kube-system get deployment coredns -o jsonpath='{.spec.replicas}{"\n"}'
