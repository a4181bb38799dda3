# args: --profile 3.7 --members 1
# source: own output
u=http://127.0.0.1:2379
curl -s --create-dirs -o a/version -o a/health -D head $u/version $u/health; ls a; head -n 1 head | tr -d '\r'
curl -s --fail-with-body $u/none; echo "rc $?"
curl -s -w '%{http_code} %{exitcode} %{url_effective}\n' 127.0.0.1:1
curl -s --proto =https $u; echo "rc $?"
curl --cookie a $u 2>&1 | head -n 1
lab stop m1 > /dev/null; (sleep 2; lab start m1 > /dev/null) &
curl -sS --retry 5 --retry-connrefused $u/version -o /dev/null; echo "rc $?"; wait
printf '%s\n' $u/version $u/health | wget -nv -P w -i - 2>&1 | cut -d ' ' -f 3,5-
wget -nc -P w $u/version
wget -qO- --post-data '{"key": "YQ=="}' $u/v3/kv/range | jq -r .header.revision
