#!/usr/bin/env bash
# Each run of `simulate --set` equals that of the edited file. SEED chooses an edit for each
# scenario of the library.
# shellcheck source=tests/support/cases.sh
. "$(dirname "$0")/../support/cases.sh"

# Edit the text of the scenarios below the current folder, and print "SETTING FILE" for each.
# A field must stand once in each analysis, and not in the timeline, which --set does not change.
edit_library() {
    find scenarios -name '*.yaml' | LC_ALL=C sort | perl -e '
        my @edits = ([threshold => 1], [threshold => 7], [stepWeight => 5], [maxWeight => 70], [iterations => 6]);
        srand($ENV{SEED} // 1);
        for my $file (map { chomp; $_ } <STDIN>) {
            my $text = do { local (@ARGV, $/) = $file; <> };
            my $canaries = () = $text =~ /\b(?:analysis|canaryAnalysis):/g;
            next if !$canaries || $text !~ /^\s*expect:/m || $text =~ /\.yaml|^timeline:.*\banalysis:/ms;
            my $ways = grep { $text =~ /\b$_:/ } qw(stepWeight stepWeights iterations);
            my $is_plain = $ways == 1 && $text !~ /step-lengths|^(expect|runs):.*\b(maxWeight|iterations):/ms;
            my @fit = grep { ($is_plain || $_->[0] eq "threshold") && $canaries == (() = $text =~ /\b$_->[0]: \d+/g) } @edits;
            next if !@fit;
            my ($field, $value) = @{$fit[rand @fit]};
            $text =~ s/\b$field: \d+/$field: $value/g;
            open my $out, ">", $file or die "$file: $!";
            print $out $text;
            print "analysis.$field=$value $file\n";
        }'
}

test_the_library_runs_as_if_it_were_edited() {
    cp -R "$root/scenarios" .
    edit_library >edits
    cut -d ' ' -f 1 edits | sort -u | while read -r setting; do
        mapfile -t files < <(sed -n "s/^$setting //p" edits)
        "$coalmine" simulate -o json "${files[@]}" >>edited.json
        (cd "$root" && "$coalmine" simulate -o json "${files[@]}" --set "$setting") >>set.json
    done
    # Each run is one line. Warnings are left out, because they may have line numbers.
    perl -e '
        sub runs { local @ARGV = @_; map { s/^\[//r =~ s/[],]\n//r =~ s/"warnings":\[.*?"\],//r } <> }
        my @edited = runs("edited.json");
        my @set = grep { !/"set":\{\}/ } runs("set.json");
        @set == @edited or die "the numbers of runs differ\n";
        my @known = grep { $set[$_] !~ /"notKnown":/ } 0 .. $#set;
        $set[$_] =~ s/,"set":\{"analysis.*/}/r eq $edited[$_] or die "differs: ", substr($set[$_], 0, 200), "\n" for @known;
        @known >= 350 or die "only ", 0 + @known, " of ", 0 + @set, " runs were compared\n"'
}

run_cases
