#!/usr/bin/env bash
# Runs a real kube-apiserver on loopback, with the lab as its etcd: kube-apiserver.sh [ENDPOINTS]
# It writes its keys and a file named kubeconfig to the current directory.
set -euo pipefail
umask 077

openssl genrsa -out service-accounts.key 2048
token=$(openssl rand -hex 16)
echo "$token,admin,admin,system:masters" > tokens.csv

config() { kubectl config --kubeconfig=kubeconfig "$@" > /dev/null; }
config set-cluster lab --server=https://127.0.0.1:6443 --certificate-authority=certs/apiserver.crt
config set-credentials admin --token="$token"
config set-context lab --cluster=lab --user=admin
config use-context lab

exec kube-apiserver --etcd-servers="${1:-http://127.0.0.1:2379}" \
  --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --endpoint-reconciler-type=none \
  --cert-dir=certs --token-auth-file=tokens.csv --authorization-mode=RBAC \
  --service-account-issuer=https://kubernetes.default.svc \
  --service-account-key-file=service-accounts.key \
  --service-account-signing-key-file=service-accounts.key \
  --service-cluster-ip-range=10.96.0.0/16
