# args: --scene kubernetes-2022
# source: documentation runc's libcontainer/standard_init_linux.go
# An executable script from a volume can be a container's command if the image has its shell (runc; the same script runs here behind sh -c).
printf '#!/bin/sh\necho saved\n' > save.sh
kubectl create configmap scripts --from-file=save.sh > /dev/null
kubectl apply -f - > /dev/null <<END
apiVersion: v1
kind: Pod
metadata: {name: save}
spec:
  restartPolicy: Never
  containers:
  - name: save
    image: registry.k8s.io/etcd:3.5.1-0
    command: [/scripts/save.sh]
    volumeMounts: [{name: scripts, mountPath: /scripts}]
  volumes: [{name: scripts, configMap: {name: scripts, defaultMode: 0755}}]
END
sleep 20
kubectl get pod save -o jsonpath='{.status.containerStatuses[0].state.terminated.reason}{"\n"}'
kubectl logs save
