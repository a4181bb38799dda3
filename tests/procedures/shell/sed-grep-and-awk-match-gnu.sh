# args: --members 1
# source: recorded sed 4.9, grep 3.8, mawk 1.3.4
for script in 'a  one' 'a\  one' 'a \ \ one' 'i\    - a\n    - b' $'a\\\n  one\\\n  two' 'a\tone' 'a\\tone' \
    'c a\\b\x41' 'a one;p' $'1{i one\n}' '$a\' 's/x/[/' 's/\x78/\x26/' '1{b};p' 'N;s/x.y/z/'; do
  printf 'x\ny\n' | sed "$script" | paste -sd '|'
done
echo x | sed -e 'a\' -e '  two'; seq 3 | sed '2,$c X'; printf 'a\r\n' | sed 's/\r$//' | od -An -c
printf 'a \tb\n' | sed 's/[ \t]*b//'; printf 'a\0b\0' | sed -z 's/^/-/' | tr '\0' '\n'
line='- --listen-client-urls=https://127.0.0.1:2379,https://10.0.0.5:2379 "dbSize":20480 aa'
for regex in '(?<=urls=)[^,]+' '\d+(\.\d+){3}(?=:2379)' '"dbSize":\K\d+' '(?<!\d)\d{4}(?!\d)' '//\K.*?(?=:)' \
    '(?i)DBSIZE' '(?<=//|,)\w+' '\b(\w)\1\b' '(?<=a+)b' '(' '[[:alpha:]]++:' '(a*)*$' '\Q0.5\E'; do
  echo "$line" | grep -oP -- "$regex" 2>&1 | paste -sd ' '
done
printf 'a\nb\n' | grep -Pzo 'a\nb' | tr '\0' '\n'; echo 'ab b' | grep -Pow b; echo 12 | grep -cE '\d' 2>/dev/null
seq 2 > a; seq 3 > b; awk 'NR == FNR { seen[$1]; next } !($1 in seen) { print FILENAME, $1, v }' a v=7 b
seq 5 | awk '/2/,/3/'; printf 'a,b' | awk -v RS=, '{ print NR, $0 }'; printf 'a\r\n' | awk '{ sub(/\r$/, ""); print length }'
