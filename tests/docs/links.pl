#!/usr/bin/env perl
# Every link leads to a file and a heading that exist, and links lead from README.md to every page.
use strict;
use warnings;
use FindBin;
require "$FindBin::Bin/pages.pl";
our $failed;

my (%anchors, %links);

# The names that GitHub gives to the headings of a page.
sub anchors_of {
    my ($page) = @_;
    my (%found, %count);
    for my $heading (prose(slurp($page)) =~ /^#+ (.*)/mg) {
        my $name = lc($heading) =~ s/\]\(.*?\)|[^\w -]//gr =~ tr/ /-/r;
        my $before = $count{$name}++;
        $found{$before ? "$name-$before" : $name} = 1;
    }
    return \%found;
}

sub resolve {
    my ($page, $target) = @_;
    return $page if $target eq '';
    my @parts = split m{/}, $page;
    pop @parts;
    for my $part (grep { $_ ne '.' } split m{/}, $target) {
        if ($part eq '..' && @parts) { pop @parts } else { push @parts, $part }
    }
    my $path = join '/', @parts;
    return -f "$path/README.md" ? "$path/README.md" : $path;
}

for my $page (pages()) {
    for my $link (grep { !/^[a-z]+:/ } prose(slurp($page)) =~ /\]\(([^)\s]+)\)/g) {
        my ($target, $anchor) = split /#/, $link, 2;
        my $path = resolve($page, $target);
        push @{$links{$page}}, $path;
        if (!-e $path) {
            fail("$page: link to $link leads nowhere");
        } elsif ($anchor && $path =~ /\.md$/ && !($anchors{$path} //= anchors_of($path))->{$anchor}) {
            fail("$page: link to $link: no such heading");
        }
    }
}

# Released binaries print these links, so each must keep leading to its subject.
my $printed = 'tests/docs/printed-links.txt';
for my $link (-e $printed ? slurp($printed) =~ /^(docs.*)/mg : ()) {
    my ($path, $anchor) = split /#/, $link, 2;
    fail("$link is printed by a released binary, and leads nowhere") unless -e $path && (!$anchor || anchors_of($path)->{$anchor});
}

my @next = ('README.md');
my %reached;
while (my $page = shift @next) {
    push @next, @{$links{$page} // []} unless $reached{$page}++;
}
fail("$_: no links lead here from README.md") for grep { !$reached{$_} } pages();
exit $failed;
