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

{{/* The settings that depend on the number of replicas, as JSON. A node without peers creates a cluster only when it is told to. */}}
{{- define "chronik.sizeSettings" -}}
{{- dict
  "cluster.peers" (include "chronik.peers" .)
  "bootstrap" (eq (int .Values.replicas) 1 | toString)
  | toJson -}}
{{- end -}}

{{/* The variables for all settings of a node. */}}
{{- define "chronik.settings" -}}
{{- $settings := include "chronik.givenSettings" . | fromJson -}}
{{- $own := dict
  "node.id" "$(POD_INDEX)"
  "cluster.enabled" "true"
  "advertised.addr" (printf "$(POD_NAME).%s" (include "chronik.nodeDomain" .))
  "data.dir" "/data" -}}
{{- if dig "wal" "size" "" .Values.persistence }}{{ $_ := set $own "wal.dir" "/wal" }}{{ end -}}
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
{{- range $name := concat (keys $own | sortAlpha) (list "cluster.peers" "kafka.port" "metrics.port" "search.port" "log.dirs" "log.dir") -}}
{{- $name = trimSuffix ".file" $name -}}
{{- if or (hasKey $settings $name) (hasKey $settings (print $name ".file")) }}{{ fail (printf "settings.%s cannot be set: the chart does that" $name) }}{{ end -}}
{{- end -}}
{{- /* A partition with one replica needs only that one. */ -}}
{{- $all := merge $own $settings $security (dict "min.insync.replicas" 2) -}}
{{- range $name, $value := $all }}
- name: CHRONIK_{{ $name | upper | replace "." "_" }}
  value: {{ quote $value }}
{{- end }}
{{- range $name, $_ := include "chronik.sizeSettings" . | fromJson }}
{{- if not (hasKey $all $name) }}
- name: CHRONIK_{{ $name | upper | replace "." "_" }}
  {{- include "chronik.fromSize" (dict "root" $ "key" $name) | nindent 2 }}
{{- end }}
{{- end }}
{{- end -}}
