{{- /*
What a user has given, held against the values.yaml of the chart: a line for each value that the chart does not have, with the nearest that
it has, and for each that is of another kind. What can only be meant in one way is put right in place: "false" is false, and a number where a
text is wanted keeps its digits. Each chart has this file, and the one that calls it comes before all others (templates/first).

  values.given (dict "given" .Values "samples" VALUES.YAML "rules" RULES "at" "")

RULES has lists of paths: `open`, maps whose names are the user's; `labels`, those of them that hold texts; `names`, lists of texts; `switches`,
groups for which true and false will do; and the map `samples` for values of which values.yaml does not tell the kind.
*/ -}}
{{- define "values.given" -}}
{{- $given := .given -}}
{{- $samples := merge (dict) (default dict (get .rules.samples (trimSuffix "." (default "values" .at)))) .samples -}}
{{- $rules := .rules -}}
{{- $at := .at -}}
{{- range $name, $value := $given -}}
{{- if and (not (hasKey $samples $name)) (not (and (eq $at "") (has $name (list "global" "enabled")))) -}}{{- /* what a chart around this one says */ -}}
{{- include "values.no" (list $name $at (keys $samples | sortAlpha)) -}}
{{- end -}}
{{- end -}}
{{- range $name, $sample := $samples -}}
{{- $path := print $at $name -}}
{{- $value := get $given $name -}}
{{- $group := and (kindIs "map" $sample) (not (has $path $rules.open)) -}}
{{- if or (not (hasKey $given $name)) (kindIs "invalid" $value) -}}
{{- if and $group (not (has $path $rules.switches)) }}{{ $_ := set $given $name (deepCopy $sample) }}{{ end -}}
{{- else if and $group (kindIs "map" $value) -}}
{{- include "values.given" (dict "given" $value "samples" $sample "rules" $rules "at" (print $path ".")) -}}
{{- else if and $group (not (has $path $rules.switches)) -}}
{{- $first := keys $sample | sortAlpha | first -}}
{{- range list "enabled" "create" "repository" "url" "install" }}{{ if hasKey $sample . }}{{ $first = . }}{{ end }}{{ end }}
{{ $path }}: this is a group of values; write {{ $path }}.{{ $first }}: {{ toJson $value }}
{{- else -}}
{{- include "values.kind" (dict "in" $given "name" $name "path" $path "sample" (ternary false $sample $group) "rules" $rules) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{- /* One value that is no group: put right, or a line that says what is wrong with it. */ -}}
{{- define "values.kind" -}}
{{- $value := get .in .name -}}
{{- $text := kindIs "string" $value | ternary (toString $value) (toJson $value) -}}
{{- $many := or (kindIs "map" $value) (kindIs "slice" $value) -}}
{{- if kindIs "bool" .sample -}}
{{- if has $text (list "true" "false" "") }}{{ $_ := set .in .name (eq $text "true") }}{{ else }}
{{ .path }}: {{ $text }} is neither true nor false
{{- end -}}
{{- else if kindIs "string" .sample -}}
{{- if $many }}
{{ .path }}: this is one text, and no {{ if kindIs "slice" $value }}list; write {{ .path }}: {{ join "," $value | quote }}{{ else }}group: {{ $text }}{{ end }}
{{- else }}{{ $_ := set .in .name $text }}{{ end -}}
{{- else if eq $text "" -}}
{{- $_ := unset .in .name -}}
{{- else if kindIs "slice" .sample -}}
{{- $names := has .path .rules.names -}}
{{- if not (kindIs "slice" $value) }}
{{ .path }}: this is a list; {{ if $many }}begin each of its entries with a dash{{ else }}write {{ .path }}: [{{ trimAll "{}" $text }}]{{ end }}
{{- else -}}
{{- range $value }}{{ if eq $names (or (kindIs "map" .) (kindIs "slice" .)) }}
{{ $.path }}: {{ toJson . }} is no {{ if $names }}text{{ else }}group of names and values{{ end }}
{{- end }}{{ end -}}
{{- end -}}
{{- else if kindIs "map" .sample -}}
{{- if not (kindIs "map" $value) }}
{{ .path }}: {{ $text }} is no group of names and values
{{- else if has .path .rules.labels -}}
{{- range $key, $label := $value }}{{ if not (or (kindIs "string" $label) (kindIs "invalid" $label)) }}{{ $_ := set $value $key (toJson $label) }}{{ end }}{{ end -}}
{{- end -}}
{{- else if regexMatch "^[0-9]+$" $text -}}
{{- $_ := set .in .name (int64 $text) -}}
{{- else }}
{{ .path }}: {{ $text }} is no whole number
{{- end -}}
{{- end -}}

{{- /* (list NAME PREFIX KNOWN) */ -}}
{{- define "values.no" -}}
{{- $near := include "values.nearest" (list (index . 0) (index . 2)) }}
{{ index . 1 }}{{ index . 0 }}: there is no such value; {{ if $near }}did you mean {{ index . 1 }}{{ $near }}?{{ else }}leave it out (`helm show values` lists all){{ end }}
{{- end -}}

{{- /* The name that shares the most pairs of letters with a word, or nothing when that is less than half of them: (list WORD NAMES) */ -}}
{{- define "values.nearest" -}}
{{- $word := lower (index . 0) -}}
{{- $best := "" -}}
{{- $most := 50 -}}
{{- range $name := index . 1 -}}
{{- $shared := 0 -}}
{{- range $i := until (max 0 (sub (len $word) 1) | int) -}}
{{- if contains (substr $i (add $i 2 | int) $word) (lower $name) }}{{ $shared = add $shared 1 }}{{ end -}}
{{- end -}}
{{- $share := div (mul 200 $shared) (max 1 (sub (add (len $word) (len $name)) 2)) -}}
{{- if gt (int $share) (int $most) }}{{ $best = $name }}{{ $most = $share }}{{ end -}}
{{- end -}}
{{- $best -}}
{{- end -}}

{{- /* (list PATH VALUE KNOWN): a line when the value is none of the known ones. */ -}}
{{- define "values.one-of" -}}
{{- if not (has (index . 1) (index . 2)) -}}
{{- $near := include "values.nearest" (list (index . 1) (index . 2)) }}
{{ index . 0 }}: there is no {{ index . 1 }}; {{ if $near }}did you mean {{ $near }}?{{ else }}write one of {{ join ", " (index . 2) }}{{ end }}
{{- end -}}
{{- end -}}
