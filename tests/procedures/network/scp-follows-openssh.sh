# args: --scene scratch
# source: own output
h=controller-0; try() { "$@" < /dev/null; echo "rc $?"; }
echo 1 > a; echo 2 > b; chmod 666 b; touch -d 2020-01-02 b; mkdir -p d/e; echo 3 > d/e/f
try scp a $h:missing/
try scp a $h:missing/a
try scp a b $h:missing/too/
try scp -r d $h:missing/
try scp nothing a $h:
# With several sources, OpenSSH 9 creates the directory.
scp a b $h:new/; scp -p b $h:~/kept; scp -r d $h:~root/copy; scp -r d/. $h:copy/e
ssh -n $h "stat -c '%a %n' new/* kept; stat -c %y kept | cut -d ' ' -f 1; find copy -type f | sort"
try scp $h:'*.none' .
try scp $h:copy .
try scp $h:kept missing/
try scp $h:kept $h:new/a missing
scp -r $h:'~/n*/[ab]' controller-1:/tmp; ssh -n controller-1 ls /tmp
