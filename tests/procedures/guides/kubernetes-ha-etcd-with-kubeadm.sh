# args: --scene kubeadm
# source: own output
# The steps of "Set up a High Availability etcd Cluster with kubeadm" on kubernetes.io.
NAMES=(controlplane node01 node02)
HOSTS=(172.30.1.2 172.30.2.2 172.30.3.2)
for name in node02 node01 controlplane; do ssh $name kubeadm reset -f > /dev/null 2>&1; done

echo '# Run each kubelet without an API server'
mkdir -p /etc/systemd/system/kubelet.service.d
cat > /etc/systemd/system/kubelet.service.d/kubelet.conf <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication:
  anonymous:
    enabled: false
  webhook:
    enabled: false
authorization:
  mode: AlwaysAllow
cgroupDriver: systemd
address: 127.0.0.1
containerRuntimeEndpoint: unix:///var/run/containerd/containerd.sock
staticPodPath: /etc/kubernetes/manifests
END
cat > /etc/systemd/system/kubelet.service.d/20-etcd-service-manager.conf <<END
[Service]
ExecStart=
ExecStart=/usr/bin/kubelet --config=/etc/systemd/system/kubelet.service.d/kubelet.conf
Restart=always
END
for host in "${HOSTS[@]:1}"; do scp -qr /etc/systemd/system/kubelet.service.d $host:/etc/systemd/system/; done
for host in "${HOSTS[@]}"; do
  ssh $host 'systemctl daemon-reload; systemctl restart kubelet; sleep 1; systemctl is-active kubelet'
done

echo '# Write a configuration and certificates for each member'
for i in "${!HOSTS[@]}"; do
HOST=${HOSTS[$i]} NAME=${NAMES[$i]}
mkdir -p /tmp/$HOST
cat > /tmp/$HOST/kubeadmcfg.yaml <<END
---
apiVersion: "kubeadm.k8s.io/v1beta4"
kind: InitConfiguration
nodeRegistration:
    name: $NAME
localAPIEndpoint:
    advertiseAddress: $HOST
---
apiVersion: "kubeadm.k8s.io/v1beta4"
kind: ClusterConfiguration
encryptionAlgorithm: ECDSA-P256
etcd:
    local:
        serverCertSANs: ["$HOST"]
        peerCertSANs: ["$HOST"]
        extraArgs:
        - name: initial-cluster
          value: ${NAMES[0]}=https://${HOSTS[0]}:2380,${NAMES[1]}=https://${HOSTS[1]}:2380,${NAMES[2]}=https://${HOSTS[2]}:2380
        - {name: initial-cluster-state, value: new}
        - {name: name, value: $NAME}
        - {name: listen-peer-urls, value: "https://$HOST:2380"}
        - {name: listen-client-urls, value: "https://$HOST:2379"}
        - {name: advertise-client-urls, value: "https://$HOST:2379"}
        - {name: initial-advertise-peer-urls, value: "https://$HOST:2380"}
END
done
kubeadm init phase certs etcd-ca
for i in 2 1 0; do
  for name in etcd-server etcd-peer etcd-healthcheck-client apiserver-etcd-client; do
    kubeadm init phase certs $name --config=/tmp/${HOSTS[$i]}/kubeadmcfg.yaml > /dev/null
  done
  [ $i = 0 ] && break
  cp -R /etc/kubernetes/pki /tmp/${HOSTS[$i]}/
  find /etc/kubernetes/pki -not -name ca.crt -not -name ca.key -type f -delete
  find /tmp/${HOSTS[$i]} -name ca.key -type f -delete
done

echo '# Copy them, and write the static pods'
kubeadm init phase etcd local --config=/tmp/${HOSTS[0]}/kubeadmcfg.yaml
for host in "${HOSTS[@]:1}"; do
  scp -qr /tmp/$host/* root@$host:
  ssh root@$host 'chown -R root:root pki && mv pki /etc/kubernetes/ && kubeadm init phase etcd local --config=$HOME/kubeadmcfg.yaml'
done
sleep 15
etcdctl --cert /etc/kubernetes/pki/etcd/peer.crt --key /etc/kubernetes/pki/etcd/peer.key \
  --cacert /etc/kubernetes/pki/etcd/ca.crt --endpoints https://${HOSTS[0]}:2379 endpoint health --cluster 2>&1 |
  cut -d' ' -f1-3 | sort
