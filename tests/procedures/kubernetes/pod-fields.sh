# args: --scene api-server
# source: own output
# The effect of every pod field that the lab obeys. A unit test of `apimachinery` requires each to be here.
kubectl create configmap settings --from-literal=colour=blue --from-literal=size=9 > /dev/null
kubectl create secret generic db --from-literal=password=s3cr3t --from-literal=user=ann > /dev/null
kubectl create serviceaccount backup > /dev/null
kubectl create priorityclass high --value=7 --preemption-policy=Never > /dev/null
mkdir -p /srv/out; echo from-host > /srv/out/file
pod() { printf 'apiVersion: v1\nkind: Pod\nmetadata: {name: %s}\nspec:\n%s\n' "$1" "$2" | kubectl apply -f - > /dev/null; }
once() { pod $1 "  restartPolicy: Never
  containers: [{name: c, image: busybox, command: [sh, -c, '$2'], $3}]
  $4"; }
idle() { pod $1 "  containers: [{name: c, image: nginx, $2}]
  $3"; }

pod files '
  restartPolicy: Never
  hostname: box
  serviceAccountName: backup
  automountServiceAccountToken: false
  securityContext: {runAsUser: 1000, runAsGroup: 2000, fsGroup: 3000, supplementalGroups: [4000]}
  initContainers:
  - {name: first, image: busybox, command: [sh, -c, "echo from-init > /work/file"], volumeMounts: [{name: work, mountPath: /work}]}
  containers:
  - name: c
    image: busybox
    workingDir: /v
    command: [sh, -c]
    args:
    - |
      echo $HOSTNAME $PWD $POD $COLOUR $PASSWORD $size $(id -u) $(id -G)
      cat /work/file /one /two; ls /var/run/secrets 2> /dev/null
      stat -c "%n %a %g" /work map/* secret/* labels/* all/*
      touch /out/new map/new /new
    env:
    - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
    - {name: COLOUR, valueFrom: {configMapKeyRef: {name: settings, key: colour}}}
    - {name: PASSWORD, valueFrom: {secretKeyRef: {name: db, key: password}}}
    - {name: FILE, value: file}
    envFrom: [{configMapRef: {name: settings}}]
    volumeMounts:
    - {name: work, mountPath: /work}
    - {name: host, mountPath: /out, readOnly: true}
    - {name: host, mountPath: /one, subPath: file}
    - {name: host, mountPath: /two, subPathExpr: $(FILE)}
    - {name: map, mountPath: /v/map}
    - {name: secret, mountPath: /v/secret}
    - {name: labels, mountPath: /v/labels}
    - {name: all, mountPath: /v/all}
  volumes:
  - {name: work, emptyDir: {mode: 0700}}
  - {name: host, hostPath: {path: /srv/out, type: Directory}}
  - {name: map, configMap: {name: settings, defaultMode: 0600, items: [{key: colour, path: c}, {key: size, path: s, mode: 0755}]}}
  - {name: secret, secret: {secretName: db, defaultMode: 0400, items: [{key: user, path: u}]}}
  - {name: no-map, configMap: {name: missing, optional: true}}
  - {name: no-secret, secret: {secretName: missing, optional: true}}
  - {name: labels, downwardAPI: {defaultMode: 0444, items: [{path: a, fieldRef: {fieldPath: metadata.name}}, {path: b, mode: 0555, fieldRef: {fieldPath: metadata.name}}]}}
  - name: all
    projected:
      defaultMode: 0440
      sources:
      - configMap: {name: settings}
      - secret: {name: db}
      - downwardAPI: {items: [{path: name, fieldRef: {fieldPath: metadata.name}}]}
      - serviceAccountToken: {path: token}'
once sealed 'id -u; id -g; touch /tmp/x' 'securityContext: {runAsUser: 5, runAsGroup: 6, readOnlyRootFilesystem: true, capabilities: {add: [NET_ADMIN]}}' 'securityContext: {runAsUser: 1}'
for value in true false; do
  once net-$value 'curl -s -o /dev/null 127.0.0.1:2379/version; echo curl $?' '' "hostNetwork: $value"
done
once root true 'securityContext: {runAsNonRoot: true}'
once zero true '' 'securityContext: {runAsNonRoot: true, runAsUser: 0}'
pod never '  containers: [{name: c, image: redis, imagePullPolicy: Never}]'
once unready 'sleep 99' 'readinessProbe: {exec: {command: ["false"]}}'
once dead 'sleep 99' 'livenessProbe: {tcpSocket: {port: 9}, periodSeconds: 1, failureThreshold: 2, timeoutSeconds: 1}' 'terminationGracePeriodSeconds: 1'
once slow 'sleep 99' 'startupProbe: {exec: {command: ["true"]}, initialDelaySeconds: 60}'
once probed 'sleep 99' 'ports: [{name: api, containerPort: 2379}], readinessProbe: {httpGet: {host: 127.0.0.1, port: api, path: /health}}' 'hostNetwork: true'
sleep 8
for name in files sealed net-true net-false; do kubectl logs $name -c c; done
kubectl get pods --no-headers | awk '{ print $1, $2, $3 }'
kubectl get pod files -o jsonpath='serviceAccount: {.spec.serviceAccount}{"\n"}'

echo '# Scheduling'
kubectl delete pods --all --force > /dev/null 2>&1
kubectl taint node node01 busy=yes:NoSchedule > /dev/null
first='{kubernetes.io/hostname: node01}'
idle named '' 'nodeName: node01'
idle selected '' "nodeSelector: $first"
idle tolerant '' "nodeSelector: $first
  tolerations: [{key: busy, operator: Exists}]"
idle affine '' 'affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: disk, operator: Exists}]}]}}}'
idle other '' 'schedulerName: other'
idle large 'resources: {requests: {cpu: 3}}' 'priorityClassName: high'
sleep 2
kubectl get pods --no-headers -o custom-columns=:.metadata.name,:.spec.nodeName
kubectl get pod large -o jsonpath='priority: {.spec.priority} preemptionPolicy: {.spec.preemptionPolicy}{"\n"}'

echo '# Other fields cause a warning, once'
idle warned 'lifecycle: {preStop: {sleep: {seconds: 1}}}' 'volumes: [{name: v, persistentVolumeClaim: {claimName: v}}]'
kubectl label pod warned a=b
