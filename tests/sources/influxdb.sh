#!/usr/bin/env bash
# InfluxDB 1 with a user and a password, asked in InfluxQL.
command -v influxd >/dev/null || { echo "no influxdb"; exit 77; }
# shellcheck source=tests/sources/common.sh
. "$(dirname "$0")/common.sh"
cat >"$dir/influxdb.conf" <<T
reporting-disabled = true
bind-address = "127.0.0.1:$(tests/cluster/free_port)"
[meta]
  dir = "$dir/meta"
[data]
  dir = "$dir/data"
  wal-dir = "$dir/wal"
[monitor]
  store-enabled = false
[http]
  bind-address = "127.0.0.1:$port"
  auth-enabled = true
T
influxd -config "$dir/influxdb.conf" >"$dir/server.log" 2>&1 &
server=$!
until_true curl -fs "$address/ping"
curl -fs -o "$dir/try" "$address/query" --data-urlencode "q=CREATE USER admin WITH PASSWORD 'hush-hush' WITH ALL PRIVILEGES"
curl -fs -o "$dir/try" -u admin:hush-hush "$address/query" --data-urlencode 'q=CREATE DATABASE shop'
curl -fs -u admin:hush-hush "$address/write?db=shop&precision=s" --data-binary "errors,app=shop rate=10 $(($(date +%s) - 2))
errors,app=shop rate=62.5 $(($(date +%s) - 1))"
login='username: admin, password: hush-hush'

template 'type: influxdb' 'SELECT last(rate) FROM errors' "$login, database: shop"
expect 'a value of the database in the Secret' 0 62.5
template 'type: influxdb' 'SELECT count(rate) FROM shop.autogen.errors' "$login"
expect 'a whole number, the database in the query' 1 2
template 'type: influxdb' 'SELECT last(rate) FROM nothing' "$login, database: shop"
expect 'no rows are no value' 1 'no values found'
expect 'Flagger knows no InfluxQL' 4 '404 page not found' --profile flagger-1.44
template 'type: influxdb' 'SELECT last(rate FROM errors' "$login, database: shop"
expect 'a mistake in the query is said' 4 'error parsing query'
template 'type: influxdb' 'SELECT last(rate) FROM errors' 'username: admin, password: wrong, database: shop'
expect 'a wrong password is said' 4 'authorization failed'
template 'type: influxdb' 'SELECT last(rate) FROM errors' ''
expect 'the Secret is missing' 3 'Secret shop/source is not in the files'

# An hour that is over, and the one under way, which must not end while it is asked about.
[ $(($(date +%s) % 3600)) -lt 3570 ] || sleep 31
hour=$(($(date +%s) / 3600 * 3600))
curl -fs -u admin:hush-hush "$address/write?db=shop&precision=s" --data-binary "hourly rate=0 $((hour - 5400))
hourly rate=62.5 $((hour - 1800))
hourly rate=1 $hour"
template 'type: influxdb' 'SELECT sum(rate) FROM hourly WHERE time > now() - 3h GROUP BY time(1h)' "$login, database: shop"
expect 'the newest window that is over counts' 0 62.5
curl -fs -u admin:hush-hush "$address/write?db=shop&precision=s" --data-binary "old rate=99 $(($(date +%s) - 1800))"
template 'type: influxdb' 'SELECT last(rate) FROM old' "$login, database: shop"
expect 'a value of half an hour ago decides nothing' 4 'the newest value is too old'
exit $failed
