#!/usr/bin/env perl
# The documentation agrees with the code: names that code cites exist in the pages, names that the program has are
# documented, and every figure of speed or size stands beside the command that measures it.
use strict;
use warnings;
use utf8;
use FindBin;
require "$FindBin::Bin/pages.pl";
our $failed;

my $semantics = slurp('docs/design/semantics.md');
my $deviations = slurp('docs/reference/deviations.md');
my @code = split /\n/, qx(git ls-files 'engine/*.[ch]' 'sim/*.[ch]' 'adapters/*.[ch]' 'tools/*.[ch]' 'testbed/*.[ch]' 2>/dev/null || true);
@code = (glob('engine/*.[ch]'), glob('engine/*/*.[ch]'), glob('sim/*.[ch]'), glob('sim/*/*.[ch]'), glob('{adapters,tools}/*/*.[ch]'), glob('{adapters,tools}/*/*/*.[ch]'), glob('testbed/*/*.[ch]')) unless @code;

# ---- sections, gates and quirks cited by code
for my $file (@code) {
    next unless -f $file;
    my $text = slurp($file);
    $text =~ s/\n\s*\*\s*/ /g;
    next unless $file =~ /^engine/ || $text =~ /semantics\.md/;
    while ($text =~ /semantics\.md(?:,? ?)(§[\d.]*\d(?:, §[\d.]*\d)*)/g) {
        for my $section (split /, /, $1) {
            fail("$file cites $section, which docs/design/semantics.md does not have")
                unless $semantics =~ /^#+ \Q$section\E |^\*\*\Q$section\E /m;
        }
    }
    next unless $file =~ /^engine/;
    for my $name ($text =~ /"(§[\d.]+|[GQ]\d+)"/g) {
        fail("$file cites $name, which docs/design/semantics.md does not have") unless $semantics =~ /^(?:#+|\|) \Q$name\E /m;
    }
}
for my $n (1 .. 63) {
    my $q = sprintf 'Q%02d', $n;
    fail("docs/design/semantics.md lacks quirk $q") unless $semantics =~ /^\| $q \|/m;
}

# ---- deviations: the same names and quirks in the table of the engine and on the page
my $header = slurp('engine/deviation.h');
my (%table, %page);
$table{$1} = $2 // 'no quirk' while $header =~ /X\(\w+,\s*IN_\w+,\s*"([a-z0-9-]+)",\s*"(Q\d+)?/g;
$page{$1} = 1 while $deviations =~ /^\| \[?`([a-z0-9-]+)`\S* \| \S.* \| \S.* \|$/mg;
$page{$1} = 1 while $deviations =~ /^- `([a-z0-9-]+)`: \S/mg;
fail('engine/deviation.h: no table found') unless %table;
for my $name (sort keys %table) {
    fail("docs/reference/deviations.md has no row for $name") unless $page{$name};
    next if $table{$name} eq 'no quirk';
    fail("docs/design/semantics.md: $table{$name} does not name $name")
        unless $semantics =~ /^\| $table{$name} \|.*`$name`/m;
    fail("no scenario shows $name: scenarios/deviations/$name.yaml") unless -f "scenarios/deviations/$name.yaml";
}
for my $name (sort keys %page) {
    fail("docs/reference/deviations.md: no deviation is called $name") unless $table{$name};
}

# ---- the database: every column and view is on its page
my $sqlite = slurp('docs/reference/sqlite.md');
my $schema = slurp('reports/schema.sql');
while ($schema =~ /CREATE TABLE IF NOT EXISTS (\w+) \((.*?)\n\)/sg) {
    my ($name, $body) = ($1, $2);
    fail("docs/reference/sqlite.md does not have table $name") unless $sqlite =~ /`$name`/;
    while ($body =~ /^    ([a-z_]+) /mg) {
        fail("docs/reference/sqlite.md does not have $name.$1") unless $sqlite =~ /`$1`/;
    }
}
my $views = slurp('reports/views.sql');
while ($views =~ /CREATE VIEW IF NOT EXISTS (\w+)/g) {
    fail("docs/reference/sqlite.md does not have view $1") unless $sqlite =~ /^\| `$1` \|/m;
}
fail('docs/reference/sqlite.md: schema version')
    unless slurp('adapters/store/store.h') =~ /STORE_SCHEMA_VERSION (\d+)/ && $sqlite =~ /now \*\*$1\*\*/;

my $flight_page = slurp('docs/reference/flight.md');
my $flight_schema = slurp('reports/flight.sql');
while ($flight_schema =~ /CREATE TABLE (\w+) \((.*?)\n\)/sg) {
    my ($name, $body) = ($1, $2);
    fail("docs/reference/flight.md does not have table $name") unless $flight_page =~ /^\| `$name` \|/m;
    while ($body =~ /^    ([a-z_]+) /mg) {
        fail("docs/reference/flight.md does not have $name.$1") unless $flight_page =~ /`$1`/;
    }
}
fail('docs/reference/flight.md: schema version')
    unless slurp('adapters/flight/flight.h') =~ /FLIGHT_SCHEMA_VERSION (\d+)/ && $flight_page =~ /now \*\*$1\*\*/;

# ---- the list of rules has each one with its title
my $rules = slurp('docs/checks/rules.md');
for my $page (glob 'docs/checks/CM*.md') {
    my ($id, $title) = slurp($page) =~ /^# (CM\d+): (.*)/;
    fail("docs/checks/rules.md lacks the line: - [$id]($id.md): $title") unless $rules =~ /^- \Q[$id]($id.md): $title\E$/m;
}

# ---- figures
my @pages = grep { !/^CHANGELOG/ } pages();
for my $file (@pages) {
    next unless $file =~ m{^(README|docs/(design|start|guides|migrate|operations))};
    # A paragraph with a measured figure names the command that measures it.
    for my $paragraph (split /\n\s*\n/, prose(slurp($file))) {
        next unless $paragraph =~ m{\b\d[\d,.]* ?(M|k)? ?(?:µs|ns\b|rows/s|ticks/s|/s\b|MiB\b|MB\b|GB\b|times faster)};
        fail("$file: a figure without the command that measures it: " . substr($paragraph, 0, 100))
            unless $paragraph =~ /`(?:make|coalmine|build|scripts|bench)[^`]*`/;
    }
}

# ---- files that comments and pages name; NAME and the like stand for a name
for my $file (@code, @pages) {
    next unless -f $file;
    my $text = slurp($file);
    (my $dir = $file) =~ s{[^/]*$}{};
    while ($text =~ m{(?<![\w/.-])((?:adapters|tools|engine|sim|testbed|tests|bench|scripts|reports|crds|docs)/[\w./-]+\.(?:[ch]|sh|pl|sql|yaml|md))\b}g) {
        my $name = $1;
        next if index($text, "--save-series $name") >= 0; # the reader's own file
        next if index($text, "<!-- file: $name -->") >= 0; # and one that the page writes
        next if $file =~ m{^docs/(?:whatif|ci)/} && $name =~ m{^tests/[\w-]+\.yaml$}; # and the reader's scenarios
        (my $source = $name) =~ s/(\.(?:sql|gp|html|yaml))\.h$/$1/; # made by scripts/embed.sh
        fail("$file names $name, which is not there") unless $name =~ /[A-Z]{2}/ || -e $source || -e "$dir$name";
    }
}
# ---- the operator's page names a header of each room, and only files that exist
my $operator = slurp('docs/design/operator.md');
for my $room (map { m{(\w+)/$} } glob 'adapters/operator/*/') {
    fail("docs/design/operator.md does not name the room $room") unless $operator =~ m{^\| `$room/\w+\.h`}m;
    for my $name ($operator =~ m{`($room/\w+\.[ch])`}g) {
        fail("docs/design/operator.md: there is no adapters/operator/$name") unless -f "adapters/operator/$name";
    }
}

# ---- the operator's image has the program alone: no shell, and no tar for `kubectl cp`
for my $file (@pages, glob('docs/*/*.yaml')) {
    my $text = slurp($file);
    fail("$file: wants a shell or tar of the operator's image") if $text =~ m{/coalmine:[\d.]+\s+command:\W*/bin/\w*sh}
        || $text =~ /kubectl [^\n]*\bcp coalmine-/ || $text =~ m{exec deploy/coalmine -- (?!coalmine )};
}
exit $failed;
