# args: --scene kubernetes-2022
# source: documentation runc's libcontainer/standard_init_linux.go
# A container's command gets no shell: a script needs its execute bit, its #! line and its interpreter.
printf '#!/bin/sh\necho saved\n' > good; echo 'echo saved' > bare
kubectl create configmap scripts --from-file=good --from-file=bare > /dev/null
pod() {
kubectl apply -f - > /dev/null <<END
apiVersion: v1
kind: Pod
metadata: {name: $1}
spec:
  restartPolicy: Never
  containers: [{name: c, image: "registry.k8s.io/etcd:$2", command: [/s/$3], volumeMounts: [{name: s, mountPath: /s}]}]
  volumes: [{name: s, configMap: {name: scripts, defaultMode: $4}}]
END
}
pod bare 3.5.1-0 bare 0755; pod distroless 3.6.4-0 good 0755; pod plain 3.5.1-0 good 0644
sleep 20
kubectl get pod bare distroless plain -o jsonpath='{range .items[*]}{.status.containerStatuses[0].state.terminated.reason}{"\n"}{end}'
kubectl logs bare; kubectl logs distroless
kubectl describe pod plain | grep -m 1 -o 'exec: .*'
