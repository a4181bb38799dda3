# args: --scene kubeadm
# source: own output
# The kubelet sets Ready again when the node controller has cleared it, also within the same second.
kubectl create deployment web --image=nginx; kubectl wait --for=condition=Available deployment/web
pod=$(kubectl get pods -o name)
clear='{"status":{"conditions":[{"type":"Ready","status":"False"}]}}'
for i in 1 2 3 4; do kubectl patch $pod --subresource=status -p "$clear" > /dev/null; sleep 0.1; done
sleep 5; kubectl get $pod -o jsonpath='{.status.conditions[?(@.type=="Ready")].status}{"\n"}'
