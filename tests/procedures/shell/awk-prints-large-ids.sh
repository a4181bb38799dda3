# args: --members 1
# source: own output
# A double holds this id exactly. mawk 1.3.4 20200120 would clamp it to 32 bits.
echo 9223372036854777856 | awk '{printf "%x\n", $1}'
