# args: --scene api-server
# source: own output
kubectl create configmap a > /dev/null
kubectl patch configmap a -p '{"metadata":{"name":"b"}}'
kubectl patch configmap a -p '{"metadata":{"namespace":"b"}}'
kubectl patch configmap a -p '{"metadata":{"resourceVersion":"abc"}}'
kubectl scale configmap a --replicas=2
kubectl --kubeconfig missing config view --merge=false

echo '{"apiVersion":"v1","kind":"Pod","metadata":{"name":"p"},"spec":{"containers":[1]}}' |
  kubectl set env --local -f - A=b > /dev/null 2>&1; echo "alive after a malformed container"

echo '# Floods are refused'
kubectl create deployment web --image=nginx --replicas=100000
kubectl create deployment web --image=nginx --replicas=0
kubectl scale deployment web --replicas=100000

echo '# A custom resource is stored in the storage version'
crd() { kubectl apply -f - <<END
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: ovens.bakery.example}
spec:
  group: bakery.example
  scope: Namespaced
  names: {plural: ovens, kind: Oven}
  versions:
  - {name: v1, served: true, storage: $1, schema: {openAPIV3Schema: {type: object}}}
  - {name: v2, served: true, storage: $2, schema: {openAPIV3Schema: {type: object}}}
END
sleep 1; }
stored() { etcdctl get /registry/bakery.example/ovens/default/deck --print-value-only | jq -r .apiVersion; }
crd true false
echo '{"apiVersion":"bakery.example/v2","kind":"Oven","metadata":{"name":"deck","finalizers":["a.example/b"]}}' | kubectl create -f -
stored
crd false true
kubectl get crd ovens.bakery.example -o jsonpath='{.status.storedVersions}{"\n"}'
kubectl get oven deck -o json | kubectl replace -f -
stored

echo '# Its definition waits for its finalizers'
kubectl delete crd ovens.bakery.example --wait=false; sleep 6
kubectl get crd,ovens -o name
kubectl patch oven deck --type=merge -p '{"metadata":{"finalizers":null}}'; sleep 6
kubectl get crd

echo '# auger reads a snapshot'
kubectl label configmap a version=2 > /dev/null
etcdctl snapshot save s.db > /dev/null 2>&1
key=/registry/configmaps/default/a
auger extract -f s.db --keys-by-prefix /registry/configmaps/default --fields key,version-count
auger extract -f s.db -k $key --list-versions
auger extract -f s.db -k $key -o json | jq -c .metadata.labels
auger extract -f s.db -k $key -v 1 | grep -c labels
auger extract -f missing.db 2> /dev/null
auger extract -f s.db --template '{{.Key}}'
auger analyze -f s.db | head -6
kubectl completion bash | tail -1
