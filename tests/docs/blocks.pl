#!/usr/bin/env perl
# Print the commands of a page's ```sh blocks that tests/docs/shell.sh must run. Two marks excuse the others:
#   <!-- run by: TEST -->   in the line above a block; that test takes the block from the page
#   # needs REASON          after a command, or as the first line for the whole block
use strict;
use warnings;
use FindBin;
require "$FindBin::Bin/pages.pl";
our $failed;

my $page = shift or die "usage: blocks.pl PAGE\n";
my $text = slurp($page);
my $script = '';

# A test finds a block by its heading, or each command by its first two words.
sub check_runner {
    my ($test, $heading, @commands) = @_;
    return fail("$page: there is no test $test") unless -x $test;
    my $source = slurp($test);
    return fail("$page: $test does not read this page") if index($source, $page) < 0;
    return if $source =~ /[ '"]\Q$heading\E[ '"\n]/;
    fail("$page: $test does not run: $_") for grep { /^(\S+ \S+)/ && index($source, $1) < 0 } @commands;
}

while ($text =~ /(?:<!-- run by: (\S+) -->\n)?^ *```(?:sh|bash|shell)\n(.*?)^ *```/msg) {
    my ($test, $block, $before) = ($1, $2, substr($text, 0, $-[0]));
    next if $block =~ /\A *# needs \S/;
    my @commands = grep { !/\s# needs \S/ } split /\n/, $block =~ s/\\\n//gr;
    if ($test) {
        check_runner($test, (prose($before) =~ /^#+ (.*)/mg)[-1] // $page, @commands);
    } else {
        $script .= "$_\n" for @commands;
    }
}
print $script unless $failed;
exit $failed;
