#!/usr/bin/env perl
# Edit a file as a reader would, by the diff that stands below <!-- edit: ... --> in a page.
#   edit.pl PAGE FILE
# A line "..." parts the hunks.
use strict;
use warnings;
use FindBin;
require "$FindBin::Bin/pages.pl";

my ($page, $file) = @ARGV;
my ($diff) = slurp($page) =~ /^<!-- edit: \S+ -->\n```diff\n(.*?)^```/ms or die "$page shows no edit\n";
my $text = slurp($file);
for my $hunk (split /^\.\.\.\n/m, $diff) {
    my $before = join '', map { quotemeta($_) . '\n' } $hunk =~ /^[ -](.*)/mg;
    my $after = join '', $hunk =~ /^[ +](.*\n)/mg;
    ($text =~ s/^$before/$after/mg) == 1 or die "$page: this edit does not fit exactly one place in $file:\n$hunk";
}
open(my $out, '>:encoding(UTF-8)', $file) or die "$file: $!\n";
print $out $text;
