#!/usr/bin/env bash
# tests/cluster/crds reads a folder where there is one, and otherwise downloads only the files that it is asked for.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"
# shellcheck source=tests/support/until.sh
. "$root/tests/support/until.sh"
unset CRDS
crds=checkout/tests/cluster/crds

# Makes a checkout that pins three files, and a server that has them. The server logs each path in `requests`.
set_up() {
    local file
    mkdir -p checkout/tests/cluster served/{keda,gateway}/v1
    cp "$root/tests/cluster/crds" $crds
    for file in keda/v1/scaledobjects.yaml gateway/v1/x_{gateways,httproutes}.yaml; do
        echo "name: $file" >"served/$file"
        echo "${file%%/*} $(sha256sum <"served/$file" | cut -d' ' -f1) $file"
    done >$crds.txt
    perl -MIO::Socket::INET -e '
        my $listener = IO::Socket::INET->new(LocalAddr => "127.0.0.1", Listen => 16) or die $!;
        syswrite STDOUT, $listener->sockport;
        $/ = "\r\n\r\n";
        while (my $client = $listener->accept) {
            my ($path) = <$client> =~ /^GET (\S+)/;
            print STDERR "$path\n";
            print $client open(FILE, "<", "served$path") ? ("HTTP/1.0 200 -$/", <FILE>) : "HTTP/1.0 404 -$/";
        }' >port 2>requests &
    trap 'kill $(jobs -p)' EXIT
    until_true test -s port
    CRDS_URL=http://127.0.0.1:$(cat port)
    export CRDS_URL XDG_CACHE_HOME=$PWD/cache no_proxy='*'
}

test_only_the_named_files_are_downloaded_and_only_once() {
    set_up
    exits 0 $crds gatewayapi
    exits 0 $crds gatewayapi
    cmp "$(cat "$out")" served/gateway/v1/x_httproutes.yaml
    equals "$(cat requests)" /gateway/v1/x_httproutes.yaml
}
test_a_damaged_copy_is_downloaded_again() {
    set_up
    echo damaged >"$($crds keda)"
    cmp "$($crds keda)" served/keda/v1/scaledobjects.yaml
}
test_a_wrong_checksum_fails_and_leaves_no_file() {
    set_up
    echo changed >served/gateway/v1/x_gateways.yaml
    exits 1 $crds gateway keda
    says 'x_gateways.yaml does not have the checksum'
    equals "$(find cache -type f)" ''
}
test_a_file_that_the_server_lacks_fails() {
    set_up
    rm served/keda/v1/scaledobjects.yaml
    exits 1 $crds keda
    says 'cannot download'
}
test_a_folder_is_used_without_any_download() {
    set_up
    mkdir -p {shared/data/crds,mine}/keda
    touch {shared/data/crds,mine}/keda/scaledobjects.yaml
    equals "$($crds keda)" "$(pwd -P)/shared/data/crds/keda/scaledobjects.yaml"
    equals "$(CRDS=mine $crds keda)" "$(pwd -P)/mine/keda/scaledobjects.yaml"
    exits 1 $crds gateway
    says 'x_gateways.yaml is missing'
    equals "$(cat requests)" ''
}
test_missing_crds_fail_the_cluster_tests() {
    CRDS=$PWD exits 1 "$root/tests/cluster/check"
    says 'is missing'
}
run_cases
