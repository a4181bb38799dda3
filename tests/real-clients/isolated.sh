#!/usr/bin/env bash
# Runs a test program that starts its own servers: isolated.sh COMMAND...
source "$(dirname "$0")/cluster.sh"
ETCD_LAB_STATE_DIR=$work/state "$@"
