/* Completion scripts for bash, zsh and fish. */
#include "adapters/cli/frame.h"

#include <string.h>

#include "adapters/cli/help_text.h"
#include "engine/deviation.h"

/* Completions: verbs first, then the options of the verb, then choices, rollouts or verbs, else
 * files. */

/* Prints the rollouts that the cluster has, and gives up soon. */
#define ROLLOUTS "timeout 2 coalmine status --output name 2>/dev/null"

static bool takes_rollout(const struct verb *v)
{
    return strstr(v->usage, "[NAMESPACE/]NAME") != NULL;
}

static bool takes_verb(const struct verb *v)
{
    return strstr(v->usage, "[VERB]") != NULL;
}

static bool takes_deviation(const struct option_spec *o)
{
    return strcmp(o->name, "deviate") == 0 || strcmp(o->name, "comply") == 0;
}

/* Is it known what the option may be given? */
static bool has_words(const struct option_spec *o)
{
    return o->choices || takes_deviation(o);
}

static void add_words(FILE *out, const struct option_spec *o)
{
    for (const char *c = o->choices ? o->choices : ""; *c; c++)
        putc(*c == '|' ? ' ' : *c, out);
    for (int d = 0; !o->choices && d < DEVIATION_COUNT; d++)
        fprintf(out, "%s%s", d > 0 ? " " : "", deviation_name((enum deviation)d));
}

static void add_verbs(FILE *out)
{
    for (size_t i = 0; verbs[i]; i++)
        fprintf(out, "%s%s", i > 0 ? " " : "", verbs[i]->name);
}

static const struct option_spec *lists_of(const struct verb *v, size_t i)
{
    return i == 0 ? v->options : common_options;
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
    for (size_t i = 0; verbs[i]; i++)
        fprintf(out, "%s ", verbs[i]->name);
    fputs("--help --version' -- \"$cur\")\n        return\n    fi\n"
          "    case ${COMP_WORDS[1]} in\n",
          out);
    for (size_t i = 0; verbs[i]; i++) {
        const char *dashes = verbs[i]->single_dash ? "-" : "--";
        fprintf(out, "    %s)\n        case $prev in\n", verbs[i]->name);
        for (const struct option_spec *o = verbs[i]->options; o && o->name; o++) {
            if (!has_words(o))
                continue;
            fprintf(out, "        %s%s", dashes, o->name);
            if (o->letter)
                fprintf(out, "|-%c", o->letter);
            fputs(") mapfile -t COMPREPLY < <(compgen -W '", out);
            add_words(out, o);
            fputs("' -- \"$cur\"); return ;;\n", out);
        }
        fputs(
            "        esac\n        case $cur in\n        -*) mapfile -t COMPREPLY < <(compgen -W '",
            out);
        for (size_t l = 0; l < 2; l++)
            for (const struct option_spec *o = lists_of(verbs[i], l); o && o->name; o++)
                fprintf(out, "%s%s ", l == 0 ? dashes : "--", o->name);
        fputs("' -- \"$cur\"); return ;;\n        esac\n", out);
        if (takes_rollout(verbs[i]))
            fputs("        mapfile -t COMPREPLY < <(compgen -W \"$(" ROLLOUTS
                  ")\" -- \"$cur\"); return\n",
                  out);
        if (takes_verb(verbs[i])) {
            fputs("        mapfile -t COMPREPLY < <(compgen -W '", out);
            add_verbs(out);
            fputs("' -- \"$cur\"); return\n", out);
        }
        fputs("        ;;\n", out);
    }
    fputs("    esac\n    mapfile -t COMPREPLY < <(compgen -f -- \"$cur\")\n}\n"
          "complete -o filenames -F _coalmine coalmine\n",
          out);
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
        add_words(out, o);
        putc(')', out);
    } else if (o->value) {
        fprintf(out, ":%s:_files", o->name);
    }
    fputs("' \\\n", out);
}

void complete_zsh(FILE *out)
{
    fputs(
        "#compdef coalmine\n# made by `coalmine help --completion zsh`\n"
        "_coalmine() {\n    if (( CURRENT == 2 )); then\n        local -a verbs\n        verbs=(\n",
        out);
    for (size_t i = 0; verbs[i]; i++) {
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
                zsh_option(out, verbs[i], o, l);
        if (takes_rollout(verbs[i])) {
            fputs("            '*:rollout:{compadd -- ${(f)\"$(" ROLLOUTS ")\"}}' ;;\n", out);
        } else if (takes_verb(verbs[i])) {
            fputs("            '*:verb:(", out);
            add_verbs(out);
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
    for (size_t i = 0; verbs[i]; i++) {
        fprintf(out, "complete -c coalmine -n __fish_use_subcommand -f -a %s -d '", verbs[i]->name);
        shell_text(out, help_text(verbs[i]->name, "purpose").text, "");
        fputs("'\n", out);
    }
    for (size_t i = 0; verbs[i]; i++) {
        if (takes_rollout(verbs[i]) || takes_verb(verbs[i])) {
            fprintf(out, "complete -c coalmine -n '__fish_seen_subcommand_from %s' -f -a '",
                    verbs[i]->name);
            if (takes_verb(verbs[i]))
                add_verbs(out);
            else
                fputs("(" ROLLOUTS ")", out);
            fputs("'\n", out);
        }
        for (size_t l = 0; l < 2; l++) {
            for (const struct option_spec *o = lists_of(verbs[i], l); o && o->name; o++) {
                fprintf(out, "complete -c coalmine -n '__fish_seen_subcommand_from %s' -%c %s",
                        verbs[i]->name, verbs[i]->single_dash && l == 0 ? 'o' : 'l', o->name);
                if (o->letter)
                    fprintf(out, " -s %c", o->letter);
                if (o->value)
                    fputs(has_words(o) ? " -x" : " -r", out);
                if (has_words(o)) {
                    fputs(" -a '", out);
                    add_words(out, o);
                    putc('\'', out);
                }
                fputs(" -d '", out);
                shell_text(out, help_of_option(verbs[i], o).text, "");
                fputs("'\n", out);
            }
        }
    }
}
