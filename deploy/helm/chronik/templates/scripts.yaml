apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "chronik.name" . }}-scripts
  labels: {{- include "chronik.labels" . | nindent 4 }}
data: {{- (.Files.Glob "files/*").AsConfig | nindent 2 }}
