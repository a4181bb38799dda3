# args: --members 1
# source: recorded tar 1.34
umask 022; mkdir -p data/member/snap other out; echo db > data/member/snap/db; echo log > data/x.log; echo o > other/o
ln -s member/snap/db data/link; chmod 700 data/member; chmod 600 data/member/snap/db; chown -R 1234:5678 data/member
tar czf a.tgz --exclude '*.log' data -C other o; tar tzf a.tgz | sort
(umask 077; tar xzf a.tgz -C out); stat -c '%n %a %u:%g' out/data out/data/member out/data/member/snap/db; readlink out/data/link
tar xzf a.tgz -C out --no-same-owner --wildcards --strip-components=3 '*/db'; stat -c '%n %a %u:%g' out/db
tar tzvf a.tgz data/link data/member/snap/db | awk '{ $4 = $5 = ""; print }' | sort
tar xzf a.tgz '*/db'; echo "rc $?"; tar tzf a.tgz dat; echo "rc $?"
tar chf - data/link | tar xOf -; tar xzf a.tgz -C out --no-anchored -O db
