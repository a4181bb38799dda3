# args: --members 1
# source: own output
cat > m.yaml <<'END'
# head

apiVersion: v1   # line
kind: Pod
metadata:
  annotations:
    a.b/c: https://1.2.3.4:2379
  empty:
  # about the name
  name: 'etcd'
spec:
  containers:
  - command:
    - etcd
    - "--data-dir=/var/lib/etcd"   # why
    # between
    - --name=é
    ports: [1, 'a', {b: c}] # flow
    resources: {}
    mode: 0644
    id: 18446744073709551615
    script: |
      a # text
      b
  volumes:
  - hostPath:
      path: /var/lib/etcd
    name: etcd-data
END
yq '.metadata.annotations."a.b/c", .nope, .spec.containers[0].mode, .spec.volumes.0.name' m.yaml
yq '.spec.containers[].command[] | select(. == "--data*" or test("^--n")) | sub(".*=", "")' m.yaml
yq -o=json '.spec.volumes' m.yaml; yq -I0 -o json '.spec | keys' < m.yaml; yq -e '.nope[]' m.yaml; echo "rc $?"
DIR=/restored yq -i '(.spec.volumes[] | select(.name == "etcd-data") | .hostPath.path) = strenv(DIR)' m.yaml
yq e -i '.spec.containers[0].command += "--quota=1" | .metadata.name = "x" | del(.kind) | .a.b = ["true", "c: d", 1]' m.yaml
yq -i '.spec.containers[0].command[] |= sub("/var/lib", "/srv") | with(.metadata; .empty.x = 1)' m.yaml; cat m.yaml
printf 'name: a\n\n# Path\ndata-dir:\nlog-outputs: [stderr]\n# end\n' > etcd.yml
N=5 yq -i '.data-dir = "/d/" + .name | .log-outputs += ["f"]' etcd.yml; yq . etcd.yml; N=5 yq -n '.a = env(N) | .b = {"c": .a + 1}'
printf -- '---\na: 1\n---\n# two\na: 2\n' > d.yaml; yq . d.yaml; yq .a d.yaml; yq 'select(.a == 2) | .a // 3' d.yaml
echo '{"a": {"b": [1, "x"]}}' | yq -P; yq . nope.yaml
