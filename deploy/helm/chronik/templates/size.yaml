{{- $name := include "chronik.name" . }}
{{- $replicas := int .Values.replicas }}
{{- $running := include "chronik.running" . | fromJson | dig "spec" "replicas" 0 | int }}
{{- $leaving := list }}
{{- range $id := .Values.removedNodes }}
{{- if lt (int $id) $replicas }}
{{- fail (printf "removedNodes lists node %d, which replicas=%d keeps. Take it off the list (--set-json 'removedNodes=[]' empties it), or lower replicas." (int $id) $replicas) }}
{{- end }}
{{- /* Without access to the cluster, any of them may still run. */}}
{{- if or (lt (int $id) $running) (eq $running 0) }}
{{- $leaving = append $leaving (int $id) }}
{{- end }}
{{- end }}
{{- /* A stopped node stays a member, and its partitions may lose their majority. */}}
{{- range $id := untilStep $replicas $running 1 }}
{{- if not (has $id $leaving) }}
{{- fail (printf "replicas=%d would stop node %d. Add %d to removedNodes, and the upgrade first moves its partitions to the other nodes." $replicas $id $id) }}
{{- end }}
{{- end }}
{{- /* The job runs with the scripts and the network policy of the previous revision. */}}
{{- if and $leaving $running (not (lookup "v1" "ConfigMap" .Release.Namespace (print $name "-size"))) }}
{{- fail (printf "Upgrade the chart with replicas=%d first, and lower the number in a second upgrade." $running) }}
{{- end }}
# What depends on the number of replicas. A node reads it when it starts, and learns of later members from its cluster.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-size
  labels: {{- include "chronik.labels" . | nindent 4 }}
data: {{- include "chronik.sizeSettings" . | fromJson | toYaml | nindent 2 }}
  replicas: {{ quote $replicas }}
  external.addresses: {{ join "," .Values.external.addresses | quote }}
---
# Only these nodes may join again after a removal. As a hook, it changes before the removal begins.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-wanted
  labels: {{- include "chronik.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade,pre-rollback
    helm.sh/hook-weight: "-1"
data:
  replicas: {{ quote $replicas }}
---
# A rollback to this revision may stop nodes that were added later. If it stops none, the job needs no running cluster.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-rollback
  labels: {{- include "chronik.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 10
  {{- $script := printf "id=%d; while [ $id -lt ${REPLICAS:-0} ]; do node /etc/chronik/bin/remove-nodes.mjs $id; id=$((id + 1)); done" $replicas }}
  {{- $size := dict "configMapKeyRef" (dict "name" (print $name "-size") "key" "replicas" "optional" true) }}
  template: {{- include "chronik.adminPod" (dict "root" . "name" "removal" "script" $script "variable" (dict "name" "REPLICAS" "valueFrom" $size)) | nindent 4 }}
{{- if $leaving }}
---
# Moves the partitions off the nodes that this upgrade stops, and ends their membership.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-removal
  labels: {{- include "chronik.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 10
  {{- $script := printf "node /etc/chronik/bin/remove-nodes.mjs %s" (join " " $leaving) }}
  template: {{- include "chronik.adminPod" (dict "root" . "name" "removal" "script" $script) | nindent 4 }}
{{- end }}
