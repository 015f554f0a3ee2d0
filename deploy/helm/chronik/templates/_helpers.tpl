{{- define "chronik.name" -}}
{{- .Release.Name | trunc 40 | trimSuffix "-" -}}
{{- end -}}

{{/* The headless service, which gives each node a name that stays. */}}
{{- define "chronik.nodes" -}}
{{- include "chronik.name" . }}-nodes
{{- end -}}

{{- define "chronik.selector" -}}
app.kubernetes.io/name: chronik
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end -}}

{{- define "chronik.labels" -}}
{{ include "chronik.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
{{- end -}}

{{- define "chronik.image" -}}
{{- /* Only toJson writes a large number without an exponent. */ -}}
{{- $tag := .Values.image.tag | default .Chart.AppVersion -}}
{{ .Values.image.repository }}:{{ kindIs "string" $tag | ternary $tag (toJson $tag) }}
{{- end -}}

{{- define "chronik.bootstrap" -}}
{{ include "chronik.name" . }}.{{ .Release.Namespace }}.svc:9092
{{- end -}}

{{- define "chronik.serviceAccount" -}}
{{ .Values.serviceAccount.name | default (ternary (include "chronik.name" .) "default" .Values.serviceAccount.create) }}
{{- end -}}

{{- define "chronik.podIndex" -}}
- name: POD_INDEX
  valueFrom:
    fieldRef:
      fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
{{- end -}}

{{/* Every node with its id, which is the number of its pod. */}}
{{- define "chronik.peers" -}}
{{- $names := list -}}
{{- range $id := until (int .Values.replicas) -}}
{{- $host := printf "%s-%d.%s.%s.svc" (include "chronik.name" $) $id (include "chronik.nodes" $) $.Release.Namespace -}}
{{- $names = append $names (printf "%d@%s:9092:9093" $id $host) -}}
{{- end -}}
{{- join "," $names -}}
{{- end -}}

{{- define "chronik.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities:
  drop: [ALL]
{{- end -}}

{{- define "chronik.podSecurity" -}}
runAsNonRoot: true
{{- $id := .Values.userId | default 1000 }}
{{- if ne (toString $id) "auto" }}
runAsUser: {{ int64 $id }}
runAsGroup: {{ int64 $id }}
fsGroup: {{ int64 $id }}
{{- end }}
fsGroupChangePolicy: OnRootMismatch
seccompProfile:
  type: RuntimeDefault
{{- end -}}
