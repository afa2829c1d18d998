# shellcheck shell=bash disable=SC2154 # cases.sh sets $root and $work
# A real Prometheus that serves recorded samples. Source this file after cases.sh.
command -v promtool >/dev/null || skip 'no promtool'
command -v prometheus >/dev/null || skip 'no prometheus'

serve_past() { # OPENMETRICS: the server's address is then in $address, and its queries go to $work/queries
    exits 0 promtool tsdb create-blocks-from openmetrics --max-block-duration=1000h "$1" "$work/data"
    address=127.0.0.1:$("$root/tests/cluster/free_port")
    echo "global: {query_log_file: $work/queries}" >"$work/prometheus.yaml"
    prometheus --config.file="$work/prometheus.yaml" --storage.tsdb.path="$work/data" --storage.tsdb.retention.time=1y \
        --web.listen-address="$address" >"$work/server.log" 2>&1 &
    server=$!
    trap 'kill $server; wait; rm -rf "$work"' EXIT
    exits 0 curl -fs --noproxy '*' --retry 60 --retry-delay 1 --retry-all-errors "http://$address/-/ready"
}
