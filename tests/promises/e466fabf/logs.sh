set -e
lab rule off empty-entry; lab rule on empty-entry
lab manual on; lab logs 1 1 2 / 1 / 1; lab elect m1 m2; lab replicate m1 m2 3
lab crash m1; lab elect m2 m3; lab deliver all; lab restart m1
lab manual off; lab settle
echo "x is $(etcdctl get x --print-value-only)"
