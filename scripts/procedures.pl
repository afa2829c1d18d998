#!/usr/bin/env perl
# Proves that the procedures of a tick keep the rules of engine/tick/procedure.h, and that their
# longest chain of calls fits into rollout.calls. Prints every breach; exit 1 if there is one.
use strict;
use warnings;

sub slurp { my ($file) = @_; open my $in, '<', $file or die "$file: $!\n"; local $/; return <$in>; }

my (%body, %file, %depth);
my $failed = 0;
sub breach { my ($name, $what) = @_; print "$file{$name}: $name() $what\n"; $failed = 1; return; }

for my $file (glob 'engine/tick/*.c') {
    (my $code = slurp($file)) =~ s{/\*.*?\*/}{}gs;
    while ($code =~ /^(?:static )?flow_t (\w+)\([^;{]*\)\n\{\n(.*?)^\}/gms) {
        my ($name, $body) = ($1, $2);
        next if $body !~ /RESUMABLE/;
        ($body{$name}, $file{$name}) = ($body, $file);
    }
}
die "no procedure in engine/tick\n" if !$body{run_tick};

for my $name (sort keys %body) {
    breach($name, 'has a switch') if $body{$name} =~ /\bswitch\b/;
    for my $statement (split /;/, $body{$name}) {
        for my $callee (grep { $body{$_} } $statement =~ /\b(\w+)\(/g) {
            breach($name, "calls $callee() without CALL, TRY or RETURN")
                if $statement !~ /\b(?:CALL|TRY|RETURN)\(.*\b$callee\(/s;
        }
    }
}

sub depth_of {
    my ($name) = @_;
    return $depth{$name} if $depth{$name};
    die "$file{$name}: $name() calls itself, so its depth has no limit\n" if exists $depth{$name};
    $depth{$name} = 0;
    my ($deepest) = sort { $b <=> $a } 0, map { depth_of($_) } grep { $body{$_} } $body{$name} =~ /\b(\w+)\(/g;
    return $depth{$name} = $deepest + 1;
}
my ($room) = slurp('engine/rollout.h') =~ /#define CALL_DEPTH_MAX (\d+)/;
for my $name (sort keys %body) {
    breach($name, "makes calls $depth{$name} deep, but CALL_DEPTH_MAX is $room") if depth_of($name) > $room;
}
exit $failed;
