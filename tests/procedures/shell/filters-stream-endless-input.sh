# args: --members 1
# source: recorded coreutils 9.1, gzip 1.12 and other tools of Debian 12
yes abc | cat | tee /dev/null | tr a x | cut -c 1-2 | sed s/b/y/ | grep x | awk '{print $1}' | rev | nl | head -n 2
yes | base64 | base64 -d | gzip | head -c 2 | od -An -tx1
seq 1 1000000000 | uniq | tail -n +3 | head -n -2 | xargs -n 2 echo | head -n 2
tr '\0' a < /dev/zero | fold -w 5 | expand | head -n 1
yes abcd | strings | envsubst | head -n 1
awk 'BEGIN { while (1) print "x" }' | head -n 1
od -An -N 2 -tx1 /dev/zero
head -c 68000000 /dev/zero | tail -c 3 | wc -c
seq 20000 | gzip | gunzip | base64 -w 7 | base64 -d | tail -n 2
seq 20000 | wc; seq 20000 | head -n -19998; printf 'a\na\nb\nc\nc' | uniq -c; printf 'a\na\nb\n' | uniq -D
echo abc | md5sum; echo abc > f; md5sum f | md5sum -c; echo junk | sha256sum -c; echo "rc $?"
seq 5000 | gzip > a.gz; gzip -t a.gz; echo "rc $?"; head -c 500 a.gz | gzip -t; echo "rc $?"
{ head -c -8 a.gz; printf 12345678; } | gzip -t 2>&1 | head -n 2; echo text | gunzip; gunzip a; wc -l a
printf 'ab\0word one\1\2long\ttext' | strings -t d; printf 'ab\0cde' | strings -n 2
echo '$A ${A}x $B ${A:-1} $ $1' | A=1 envsubst; echo '$A $B' | A=1 B=2 envsubst '$B'
