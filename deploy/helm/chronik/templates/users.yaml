{{- if and .Values.security.enabled .Values.security.users }}
# Sets the password of each user in the secret.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "chronik.name" . }}-users
  labels: {{- include "chronik.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 10
  {{- $script := `for file in /users/*; do /etc/chronik/bin/admin user set "${file##*/}" --keep-jaas < "$file"; done` }}
  {{- $volume := dict "name" "users" "secret" (dict "secretName" .Values.security.users "defaultMode" 0440) }}
  template: {{- include "chronik.adminPod" (dict "root" . "name" "users" "script" $script "volume" $volume) | nindent 4 }}
{{- end }}
