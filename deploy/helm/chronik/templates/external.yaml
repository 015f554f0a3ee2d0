{{- $external := .Values.external }}
{{- if $external.addresses }}
{{- if ne (len $external.addresses) (int .Values.replicas) }}
{{- fail (printf "external.addresses must have one host:port for each of the %d replicas" (int .Values.replicas)) }}
{{- end }}
{{- if not .Values.security.enabled }}
{{- fail "external.addresses needs security.enabled=true: everyone outside could read and delete all records" }}
{{- end }}
{{- if gt (include "chronik.cores" . | int) 1 }}
{{- fail "external.addresses does not work with the setting cores: each core would need an address of its own" }}
{{- end }}
{{- range $id, $address := $external.addresses }}
{{- $pod := printf "%s-%d" (include "chronik.name" $) $id }}
{{- $port := regexFind "[0-9]+$" $address | int }}
---
# Clients must reach the node that leads a partition, so each has a service of its own.
apiVersion: v1
kind: Service
metadata:
  name: {{ $pod }}-external
  labels: {{- include "chronik.labels" $ | nindent 4 }}
  {{- with $external.annotations }}
  annotations:
    {{- range $key, $value := . }}
    {{ $key }}: {{ $value | replace "{host}" (regexReplaceAll ":[0-9]+$" $address "") | quote }}
    {{- end }}
  {{- end }}
spec:
  type: {{ $external.type }}
  # A node leads some partitions while others still catch up.
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: {{ $pod }}
  ports:
    - name: kafka
      port: {{ $port }}
      targetPort: external
      {{- if eq $external.type "NodePort" }}
      nodePort: {{ $port }}
      {{- end }}
{{- end }}
{{- end }}
