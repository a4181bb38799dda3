#!/usr/bin/env bash
# Runs a client library's own tests against one server: library.sh LIBRARY ETCD PACKAGES
# PACKAGES is the directory that `cargo xtask soak clients` has installed the libraries in, and the
# real etcdctl must be on the PATH. The tests' report goes to standard output. Failed tests do not
# fail this script: the caller compares the reports of two servers.
source "$(dirname "$0")/cluster.sh"
library=$1 server=$2 packages=$3

pytest() {
  timeout 1200 "$packages/venv/bin/python" -m pytest -v --tb=short -p no:cacheprovider "$@" || true
}

case $library in
etcd3gw)
  start_cluster "$server" 1
  export TOOZ_TEST_HTTP_URL=http://127.0.0.1:2379 TOOZ_TEST_ETCD_PORT=2379
  # The package's other test file uses mocks instead of a server.
  pytest --pyargs etcd3gw.tests.test_etcd3gw
  ;;
etcd3)
  # The tests expect three members whose names start with "pifpaf".
  start_cluster "$server" 3 pifpaf-
  export PYTHON_ETCD_HTTP_URL=http://127.0.0.1:2379 TEST_ETCD_VERSION=v3.7
  cp -r "$packages"/etcd3-*/tests .
  # Each generated example starts etcdctl, and current Hypothesis rejects the tests' fixtures.
  cat > conftest.py << 'END'
from hypothesis import HealthCheck, settings
settings.register_profile("lab", max_examples=5, suppress_health_check=list(HealthCheck))
settings.load_profile("lab")
END
  # The two "serializable" tests send SIGSTOP to processes that they find by name.
  pytest tests/test_etcd3.py -k 'not serializable'
  ;;
etcd-client)
  # The settings and the user that the crate's Justfile gives its server.
  export ETCD_AUTH_TOKEN_TTL=2 ETCD_MAX_REQUEST_BYTES=10240
  start_cluster "$server" 1
  etcdctl user add root --new-user-password=rootpwd
  etcdctl user grant-role root root
  for tests in client namespace; do
    # test_cluster needs the host names of the crate's Docker Compose file.
    timeout 1200 "$packages/bin/etcd-client-$tests" --test-threads=1 --include-ignored \
      --skip test_cluster || true
  done
  ;;
*) fail "unknown library: $library" ;;
esac

for n in "${!member_pids[@]}"; do
  kill -0 "${member_pids[n]}" || fail "member $n has exited"
done
