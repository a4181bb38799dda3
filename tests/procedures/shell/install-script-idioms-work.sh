# args: --members 1
# source: recorded bash 5.2.15, coreutils 9.1
mkdir -p real/bin; ln -s real/bin link
cat > link/run <<'END'
#!/bin/bash -e
set -Eeuo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd -P)
[[ ${BASH_SOURCE[0]} == "$0" ]] && echo "${here#"$1"} $SECONDS ${BASH_VERSINFO[0]} $OSTYPE"
END
chmod +x link/run; link/run "$(pwd -P)"
(cd link; basename "$(pwd)"; basename "$(pwd -P)"; cd -P ..; basename "$PWD")
printf '#!/bin/sh -e\nfalse\necho unreachable\n' > s; chmod +x s; ./s; echo "rc $?"
printf '#!/usr/bin/awk -f\nBEGIN { print "awk" }\n' > s; ./s
printf '#!/bin/bash\r\necho hi\r\n' > s; ./s 2>/dev/null; echo "rc $?"; bash s | od -An -c
sed -i 's/\r$//' s; ./s; bash <(echo 'echo substituted'); echo 'echo piped' | sh -
umask 022; (umask 077; touch f; mkdir d; bash -c 'echo > g'; stat -c %a f d g); umask
umask g+w,o=; umask -S; umask -p; umask 9 2>/dev/null; echo "rc $?"
complete -o default -F __start_kubectl k; echo "rc $?"
SECONDS=100; echo $SECONDS
