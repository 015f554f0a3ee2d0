{{/* Adds the settings in .from to .into. `--set settings.num.partitions=3` gives nested maps. */}}
{{- define "chronik.addSettings" -}}
{{- range $key, $value := .from -}}
{{- $name := regexReplaceAll "[-_]" (print $.prefix $key | lower) "." -}}
{{- if kindIs "map" $value -}}
{{- include "chronik.addSettings" (dict "from" $value "into" $.into "prefix" (print $name ".")) -}}
{{- else if not (or (kindIs "invalid" $value) (hasKey $.into $name)) -}}
{{- /* Only toJson writes large numbers without an exponent. Kubernetes would replace $(NAME). */ -}}
{{- $text := kindIs "string" $value | ternary $value (toJson $value) -}}
{{- if kindIs "slice" $value }}{{ $text = join "," $value }}{{ end -}}
{{- $_ := set $.into $name (replace "$" "$$" $text) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* The variables for all settings of a node. */}}
{{- define "chronik.settings" -}}
{{- $settings := dict -}}
{{- include "chronik.addSettings" (dict "from" .Values.settings "into" $settings "prefix" "") -}}
{{- $own := dict
  "node.id" "$(POD_INDEX)"
  "cluster.enabled" "true"
  "cluster.peers" (include "chronik.peers" .)
  "advertised.addr" (printf "$(POD_NAME).%s.%s.svc" (include "chronik.nodes" .) .Release.Namespace)
  "data.dir" "/data" -}}
{{- if .Values.zones.enabled }}{{ $_ := set $own "broker.rack.file" "/pod/rack" }}{{ end -}}
{{- if .Values.external.addresses -}}
{{- $_ := set $own "listeners" "PLAINTEXT://:9092,EXTERNAL://:9094" -}}
{{- $_ = set $own "advertised.listeners.file" "/pod/listeners" -}}
{{- end -}}
{{- range $name := concat (keys $own) (list "kafka.port" "metrics.port" "search.port" "log.dirs") -}}
{{- if hasKey $settings (trimSuffix ".file" $name) }}{{ fail (printf "settings.%s cannot be set: the chart does that" (trimSuffix ".file" $name)) }}{{ end -}}
{{- end -}}
{{- range $name, $value := merge $own $settings (include "chronik.securitySettings" . | fromJson) }}
- name: CHRONIK_{{ $name | upper | replace "." "_" }}
  value: {{ quote $value }}
{{- end }}
{{- end -}}
