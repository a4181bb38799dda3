# args: --members 1
# source: own output
yes | jq -R .; echo "rc $?"
cat /dev/zero | etcdctl put k; echo "rc $?"; etcdctl get k | wc -c
yes | head -n 1000001 | sort; echo "rc $?"
for i in $(cat /dev/zero); do echo never; done
echo {1..1000000000}
x=x; while true; do x+=$x; done
while true; do list+=("$x"); done
unset x list
f() { local n=$1; if [ $n -gt 0 ]; then f $((n - 1)); else deepest=${#FUNCNAME[@]}; fi; }; f 900; echo $deepest
f() { f; }; f
echo 'sh again' > again; sh again
awk 'BEGIN { s = "x"; while (1) s = s s }'
echo x | sed ':a; h; G; ba'
printf '%1600000s' x | wc -c; printf '%99999999s' x
while true; do sleep 100 & done
pkill sleep; wait; echo alive | cat
{ bomb() { bomb | bomb & }; bomb; } 2> /dev/null; sleep 5; echo alive
