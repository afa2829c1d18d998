#!/usr/bin/env perl
# commands.sh and shell.sh run the blocks. For commands in sentences, and those that cannot run here, this checks what can be known
# without running them: shell syntax, verbs, options, choices, make targets, files of ours, and a sed that works on macOS.
use strict;
use warnings;
use FindBin;
use Text::ParseWords qw(shellwords);
require "$FindBin::Bin/pages.pl";
our $failed;

# verb => option => its choices, the name of its value, or '' for a switch
sub read_options {
    my (%options, $verb);
    open(my $man, '-|', ($ENV{BUILD} // 'build') . '/coalmine', 'help', '--man') or die "coalmine: $!\n";
    while (<$man>) {
        s/\\-/-/g;
        $verb = $1 if /^\.SS coalmine (\S+)/;
        my ($letter, $name, $value) = /^\.B (?:-(\w), )?--?([\w-]+)=?(.*)/ or next;
        $options{$verb}{$_} = $value for grep {defined} $letter, $name;
    }
    return %options;
}

my %options = read_options();
my %targets = map { $_ => 1 } map {split} map { slurp($_) =~ /^([a-z][\w -]*):/mg } grep {-f} 'Makefile', glob '*/*.mk';

sub check_coalmine {
    my ($page, $verb, @words) = @_;
    return unless defined $verb && $verb =~ /^[a-z][a-z-]*$/;    # VERB and --help are none
    return fail("$page: coalmine has no verb $verb") unless $options{$verb};
    while (defined(my $word = shift @words)) {
        my ($name, $value) = $word =~ /^--?([a-zA-Z][\w-]*)(?:=(.*))?$/ or next;
        my $takes = $options{$verb}{$name};
        fail("$page: coalmine $verb has no option $word") unless defined $takes;
        next unless $takes;
        $value //= shift @words if @words && $words[0] !~ /^-/;
        next unless defined $value && $takes =~ /^[a-z0-9.-]+(?:\|[a-z0-9.-]+)+$/;
        fail("$page: coalmine $verb: $name is one of $takes, not $_") for grep { "|$takes|" !~ /\|\Q$_\E\|/ } split /\|/, $value;
    }
}

sub check_line {
    my ($page, $line) = @_;
    for my $command (split / (?:\|\|?|&&) |; /, $line =~ s/(?:^|\s)#.*//r) {
        my ($program, @words) = shellwords($command =~ s/^\s*(?:[A-Z_]+=\S* )*|.* -- (?=coalmine )//gr) or next;
        check_coalmine($page, @words) if $program =~ m{^(?:build/)?coalmine$};
        if ($program eq 'make') {
            fail("$page: make has no target $_") for grep { /^[a-z][a-z-]*$/ && !$targets{$_} } @words;
        }
        next if $program eq 'set' && $line =~ /\[ -e "\$1" \]/; # the reader's files, which may be absent
        my @read = map { $_ && $words[$_ - 1] =~ /^(?:--save-series|--save|-o)$/ ? () : $words[$_] } 0 .. $#words;
        for my $path (grep {m{^(?:bench|crds|docs|scenarios|scripts|tests)/[a-z0-9_./*-]*$}} $program, @read) {
            fail("$page: there is no $path") unless grep {-e} glob $path;
        }
    }
}

# Refuse the two forms of GNU sed that BSD sed, as on macOS, does not take.
sub check_sed {
    my ($page, $text) = @_;
    for my $arguments ($text =~ s/\\\n/ /gr =~ /\bsed( (?:'[^'\n]*'|"[^"\n]*"|[^\n|;&`'"])*)/g) {
        fail("$page: BSD sed needs a suffix after -i; write sed -i.bak ... && rm FILE.bak")
            if grep {/^(?:-[Enr]*i$|--in-place)/} shellwords($arguments);
    }
    fail("$page: BSD sed needs a new line after a\\, i\\ and c\\") if $text =~ m{\bsed .*(?:['"]\d+|['"]\$|['"]/[^'"\n]*/)[aic]\\? };
}

for my $page (grep { !/^CHANGELOG/ } pages()) {
    my $text = slurp($page);
    check_sed($page, $text);
    for my $block ($text =~ /^ *```(?:sh|bash|shell)\n(.*?)^ *```/msg) {
        fail("$page: a block is not valid shell") if system('bash', '-n', '-c', $block) != 0;
        check_line($page, $_) for split /\n/, $block =~ s/\\\n//gr;
    }
    check_line($page, s/\\\|/|/gr) for grep {m{^(?:make|(?:build/)?coalmine) }} prose($text) =~ /`([^`]+)`/g;
}
exit $failed;
