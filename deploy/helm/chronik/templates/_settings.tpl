{{/* Adds the settings in .from to .into. `--set settings.num.partitions=3` gives nested maps. */}}
{{- define "chronik.addSettings" -}}
{{- range $key, $value := .from -}}
{{- $name := regexReplaceAll "[-_]" (print $.prefix $key | lower) "." -}}
{{- if kindIs "map" $value -}}
{{- include "chronik.addSettings" (dict "from" $value "into" $.into "prefix" (print $name ".")) -}}
{{- else if not (kindIs "invalid" $value) -}}
{{- /* Only toJson writes large numbers without an exponent. Kubernetes would replace $(NAME). */ -}}
{{- $items := list -}}
{{- range kindIs "slice" $value | ternary $value (list $value) -}}
{{- $items = append $items (kindIs "string" . | ternary . (toJson .)) -}}
{{- end -}}
{{- $text := join "," $items | replace "$" "$$" -}}
{{- if and (hasKey $.into $name) (ne (get $.into $name) $text) -}}
{{- fail (printf "settings.%s is set twice with different values: write it in the same form in all values files and in --set, where a dot in a name is \\." $name) -}}
{{- end -}}
{{- $_ := set $.into $name $text -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* The values under `settings` by the names of the settings, as JSON. */}}
{{- define "chronik.givenSettings" -}}
{{- $settings := dict -}}
{{- include "chronik.addSettings" (dict "from" .Values.settings "into" $settings "prefix" "") -}}
{{- toJson $settings -}}
{{- end -}}

{{- define "chronik.cores" -}}
{{- get (include "chronik.givenSettings" . | fromJson) "cores" | default 1 -}}
{{- end -}}

{{/* The variables for all settings of a node. */}}
{{- define "chronik.settings" -}}
{{- $settings := include "chronik.givenSettings" . | fromJson -}}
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
{{- /* Replacing a setting of security would lock out the nodes or the administrator, or turn encryption off. */ -}}
{{- $security := include "chronik.securitySettings" . | fromJson -}}
{{- $own = omit $security "sasl.enabled.mechanisms" "super.users" | merge $own -}}
{{- if and (hasKey $security "super.users") (hasKey $settings "super.users") -}}
{{- $_ := set $settings "super.users" (printf "%s;%s" (get $security "super.users") (get $settings "super.users") | trimSuffix ";") -}}
{{- end -}}
{{- range $name := concat (keys $own | sortAlpha) (list "kafka.port" "metrics.port" "search.port" "log.dirs" "log.dir") -}}
{{- $name = trimSuffix ".file" $name -}}
{{- if or (hasKey $settings $name) (hasKey $settings (print $name ".file")) }}{{ fail (printf "settings.%s cannot be set: the chart does that" $name) }}{{ end -}}
{{- end -}}
{{- $defaults := dict "min.insync.replicas" (min 2 .Values.replicas) -}}
{{- /* A node without peers creates a cluster only when it is told to. */ -}}
{{- if eq (int .Values.replicas) 1 }}{{ $_ := set $defaults "bootstrap" "true" }}{{ end -}}
{{- range $name, $value := merge $own $settings $security $defaults }}
- name: CHRONIK_{{ $name | upper | replace "." "_" }}
  value: {{ quote $value }}
{{- end }}
{{- end -}}
