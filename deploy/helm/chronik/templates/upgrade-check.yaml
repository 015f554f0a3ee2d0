{{- $name := include "chronik.name" . }}
{{- $running := include "chronik.running" . | fromJson }}
{{- $size := dig "spec" "replicas" 0 $running | int }}
{{- /* Fewer than three nodes can spare none, and a change of the size may be the repair. */}}
{{- $isServing := gt (dig "status" "readyReplicas" 0 $running | int) 0 }}
{{- $applies := and $isServing (ge $size 3) (eq $size (int .Values.replicas)) (not .Values.skipUpgradeCheck) }}
{{- /* The job runs with the scripts and the network policy of the previous revision, which admits the component "removal". */}}
{{- if and $applies (lookup "v1" "ConfigMap" .Release.Namespace (print $name "-size")) }}
# Holds back the first pod of an upgrade until the cluster can spare it. The readiness probe holds back the others.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-check
  labels: {{- include "chronik.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  activeDeadlineSeconds: 3600
  {{- $script := "until /etc/chronik/bin/admin cluster status --check; do echo 'Repair the cluster, or upgrade with --set skipUpgradeCheck=true.'; sleep 5; done" }}
  template: {{- include "chronik.adminPod" (dict "root" . "name" "removal" "script" $script) | nindent 4 }}
{{- end }}
