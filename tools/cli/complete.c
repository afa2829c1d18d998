/* Completion scripts for bash, zsh and fish. */
#include "tools/cli/frame.h"

#include <string.h>

#include "tools/cli/help_text.h"
#include "adapters/router/features.h"
#include "engine/deviation.h"

/* Shell commands that print what the cluster or the kubeconfig has. Each gives up soon. */
#define ROLLOUTS "timeout 2 coalmine status --output name </dev/null 2>/dev/null"
#define NAMESPACES ROLLOUTS " | cut -d/ -f1 | sort -u"
#define CONTEXTS "kubectl config get-contexts --output name 2>/dev/null"

static bool takes_rollout(const struct verb *v)
{
    return strstr(v->usage, "[NAMESPACE/]NAME") != NULL;
}

static bool takes_files(const struct verb *v)
{
    return !takes_rollout(v) || strstr(v->usage, "FLIGHT.db");
}

/* Is its argument a verb, or one of the words that its usage lists as "a|b|c"? */
static bool takes_word(const struct verb *v)
{
    return strstr(v->usage, "[COMMAND]") ||
           v->usage[strspn(v->usage, "abcdefghijklmnopqrstuvwxyz|")] == '\0';
}

static bool takes_deviation(const struct option_spec *o)
{
    return strcmp(o->name, "deviate") == 0 || strcmp(o->name, "comply") == 0;
}

static bool takes_provider(const struct option_spec *o)
{
    return strcmp(o->same_as ? o->same_as : o->name, "provider") == 0;
}

static bool takes_path(const struct option_spec *o)
{
    static const char *const paths[] = {"FILE", "FLIGHT", "FOLDER", "DIR", "PATH", "GLOB", "OLD"};

    for (size_t i = 0; !strchr(o->value, '=') && i < sizeof paths / sizeof *paths; i++)
        if (strncmp(o->value, paths[i], strlen(paths[i])) == 0)
            return true;
    return false;
}

/* The shell command that prints the option's values, or NULL. */
static const char *lister_of(const struct option_spec *o)
{
    if (strcmp(o->name, "namespace") == 0)
        return NAMESPACES;
    return strcmp(o->name, "context") == 0 ? CONTEXTS : NULL;
}

/* Is it known beforehand what the option may be given? */
static bool has_words(const struct option_spec *o)
{
    return o->choices || takes_deviation(o) || takes_provider(o);
}

/* A help text inside single quotes; `special` are escaped by a backslash as well. */
static void shell_text(FILE *out, const char *text, const char *special)
{
    for (const char *p = text; *p; p++) {
        if (*p == '\'')
            fputs("'\\''", out);
        else if (strchr(special, *p))
            fprintf(out, "\\%c", *p);
        else
            putc(*p, out);
    }
}

/* `special` are the characters that the shell wants escaped. */
static void add_words(FILE *out, const struct option_spec *o, const char *special)
{
    for (const char *c = o->choices ? o->choices : ""; *c; c++)
        putc(*c == '|' ? ' ' : *c, out);
    for (int d = 0; takes_deviation(o) && d < DEVIATION_COUNT; d++)
        fprintf(out, "%s%s", d > 0 ? " " : "", deviation_name((enum deviation)d));
    for (size_t i = 0; takes_provider(o) && provider_rows[i].provider; i++) {
        fputs(i > 0 ? " " : "", out);
        shell_text(out, provider_rows[i].provider, special);
    }
}

static void add_verbs(FILE *out)
{
    for (size_t i = 0; verbs[i] && verb_is_listed(verbs[i]); i++)
        fprintf(out, "%s%s", i > 0 ? " " : "", verbs[i]->name);
}

static void add_arguments(FILE *out, const struct verb *v)
{
    if (strstr(v->usage, "[COMMAND]"))
        add_verbs(out);
    else
        add_words(out, &(struct option_spec){.name = "", .choices = v->usage}, "");
}

static const struct option_spec *lists_of(const struct verb *v, size_t i)
{
    return i == 0 ? v->options : common_options;
}

/* What bash offers after an option that takes a value. */
static void bash_value(FILE *out, const struct verb *verb, const struct option_spec *o)
{
    fprintf(out, "        --%s", o->name);
    if (verb->single_dash)
        fprintf(out, "|-%s", o->name);
    if (o->letter)
        fprintf(out, "|-%c", o->letter);
    fputs(") ", out);
    if (has_words(o)) {
        fputs("mapfile -t COMPREPLY < <(compgen -W '", out);
        add_words(out, o, "");
        fputs("' -- \"$cur\")", out);
    } else if (lister_of(o)) {
        fprintf(out, "mapfile -t COMPREPLY < <(compgen -W \"$(%s)\" -- \"$cur\")", lister_of(o));
    } else {
        fputs(takes_path(o) ? "mapfile -t COMPREPLY < <(compgen -f -- \"$cur\")" : "COMPREPLY=()",
              out);
    }
    fputs("; return ;;\n", out);
}

void complete_bash(FILE *out)
{
    fputs("# bash completion of coalmine, made by `coalmine help --completion bash`\n"
          "_coalmine()\n{\n"
          "    local cur=${COMP_WORDS[COMP_CWORD]} prev=${COMP_WORDS[COMP_CWORD-1]}\n"
          "    if [ \"$cur\" = = ]; then cur=; fi\n"
          "    if [ \"$prev\" = = ]; then prev=${COMP_WORDS[COMP_CWORD-2]}; fi\n"
          "    if [ \"$COMP_CWORD\" -eq 1 ]; then\n"
          "        mapfile -t COMPREPLY < <(compgen -W '",
          out);
    add_verbs(out);
    fputs(" --help --version' -- \"$cur\")\n        return\n    fi\n"
          "    case ${COMP_WORDS[1]} in\n",
          out);
    for (size_t i = 0; verbs[i]; i++) {
        const char *dashes = verbs[i]->single_dash ? "-" : "--";
        fprintf(out, "    %s)\n        case $prev in\n", verbs[i]->name);
        for (const struct option_spec *o = verbs[i]->options; o && o->name; o++)
            if (o->value)
                bash_value(out, verbs[i], o);
        fputs(
            "        esac\n        case $cur in\n        -*) mapfile -t COMPREPLY < <(compgen -W '",
            out);
        for (size_t l = 0; l < 2; l++)
            for (const struct option_spec *o = lists_of(verbs[i], l); o && o->name; o++)
                if (!o->hidden)
                    fprintf(out, "%s%s ", l == 0 ? dashes : "--", o->name);
        fputs("' -- \"$cur\"); return ;;\n        esac\n", out);
        if (takes_rollout(verbs[i]))
            fprintf(out,
                    "        mapfile -t COMPREPLY < <(compgen%s -W \"$(" ROLLOUTS
                    ")\" -- \"$cur\")\n"
                    "        # As file names, they would be listed without their namespaces.\n"
                    "        [ -e \"${COMPREPLY[0]-}\" ] || compopt +o filenames 2>/dev/null\n"
                    "        return 0\n",
                    takes_files(verbs[i]) ? " -f" : "");
        if (takes_word(verbs[i])) {
            fputs("        mapfile -t COMPREPLY < <(compgen -W '", out);
            add_arguments(out, verbs[i]);
            fputs("' -- \"$cur\"); return\n", out);
        }
        fputs("        ;;\n", out);
    }
    fputs("    esac\n    mapfile -t COMPREPLY < <(compgen -f -- \"$cur\")\n}\n"
          "complete -o filenames -F _coalmine coalmine\n",
          out);
}

static void zsh_option(FILE *out, const struct verb *verb, const struct option_spec *o, size_t list)
{
    const char *dashes = verb->single_dash && list == 0 ? "-" : "--";
    const char *many = o->repeats ? "*" : "", *equals = o->value ? "=" : "";

    if (o->letter)
        fprintf(out, "            '%s'{-%c,%s%s%s}'[", many, o->letter, dashes, o->name, equals);
    else
        fprintf(out, "            '%s%s%s%s[", many, dashes, o->name, equals);
    shell_text(out, help_of_option(verb, o).text, "[]:\\");
    putc(']', out);
    if (has_words(o)) {
        fprintf(out, ":%s:(", o->name);
        add_words(out, o, ":");
        putc(')', out);
    } else if (lister_of(o)) {
        fprintf(out, ":%s:{compadd -- ${(f)\"$(%s)\"}}", o->name, lister_of(o));
    } else if (o->value) {
        fprintf(out, ":%s:%s", o->name, takes_path(o) ? "_files" : " ");
    }
    fputs("' \\\n", out);
}

void complete_zsh(FILE *out)
{
    fputs(
        "#compdef coalmine\n# made by `coalmine help --completion zsh`\n"
        "_coalmine() {\n    if (( CURRENT == 2 )); then\n        local -a verbs\n        verbs=(\n",
        out);
    for (size_t i = 0; verbs[i] && verb_is_listed(verbs[i]); i++) {
        fprintf(out, "            '%s:", verbs[i]->name);
        shell_text(out, help_text(verbs[i]->name, "purpose").text, ":\\");
        fputs("'\n", out);
    }
    fputs("        )\n        _describe verb verbs\n        return\n    fi\n"
          "    local verb=$words[2]\n    words=(\"${(@)words[2,-1]}\"); (( CURRENT-- ))\n"
          "    case $verb in\n",
          out);
    for (size_t i = 0; verbs[i]; i++) {
        fprintf(out, "    %s)\n        _arguments \\\n", verbs[i]->name);
        for (size_t l = 0; l < 2; l++)
            for (const struct option_spec *o = lists_of(verbs[i], l); o && o->name; o++)
                if (!o->hidden)
                    zsh_option(out, verbs[i], o, l);
        if (takes_rollout(verbs[i])) {
            fprintf(out, "            '*:rollout:{compadd -- ${(f)\"$(" ROLLOUTS ")\"}%s}' ;;\n",
                    takes_files(verbs[i]) ? "; _files" : "");
        } else if (takes_word(verbs[i])) {
            fputs("            '*:word:(", out);
            add_arguments(out, verbs[i]);
            fputs(")' ;;\n", out);
        } else {
            fputs("            '*:file:_files' ;;\n", out);
        }
    }
    fputs("    esac\n}\n_coalmine \"$@\"\n", out);
}

void complete_fish(FILE *out)
{
    fputs("# fish completion of coalmine, made by `coalmine help --completion fish`\n", out);
    for (size_t i = 0; verbs[i] && verb_is_listed(verbs[i]); i++) {
        fprintf(out, "complete -c coalmine -n __fish_use_subcommand -f -a %s -d '", verbs[i]->name);
        shell_text(out, help_text(verbs[i]->name, "purpose").text, "");
        fputs("'\n", out);
    }
    for (size_t i = 0; verbs[i]; i++) {
        if (takes_rollout(verbs[i]) || takes_word(verbs[i])) {
            fprintf(out, "complete -c coalmine -n '__fish_seen_subcommand_from %s'%s -a '",
                    verbs[i]->name, takes_rollout(verbs[i]) && takes_files(verbs[i]) ? "" : " -f");
            if (takes_word(verbs[i]))
                add_arguments(out, verbs[i]);
            else
                fputs("(" ROLLOUTS ")", out);
            fputs("'\n", out);
        }
        for (size_t l = 0; l < 2; l++) {
            for (const struct option_spec *o = lists_of(verbs[i], l); o && o->name; o++) {
                if (o->hidden)
                    continue;
                fprintf(out, "complete -c coalmine -n '__fish_seen_subcommand_from %s' -%c %s",
                        verbs[i]->name, verbs[i]->single_dash && l == 0 ? 'o' : 'l', o->name);
                if (o->letter)
                    fprintf(out, " -s %c", o->letter);
                if (o->value)
                    fputs(takes_path(o) ? " -r -F" : " -x", out);
                if (lister_of(o))
                    fprintf(out, " -a '(%s)'", lister_of(o));
                if (has_words(o)) {
                    fputs(" -a '", out);
                    add_words(out, o, "");
                    putc('\'', out);
                }
                fputs(" -d '", out);
                shell_text(out, help_of_option(verbs[i], o).text, "");
                fputs("'\n", out);
            }
        }
    }
}
