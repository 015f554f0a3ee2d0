{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "chronik.name" . }}
  labels: {{- include "chronik.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "chronik.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    # The nodes themselves, on all ports.
    - from:
        - podSelector:
            matchLabels: {{- include "chronik.selector" . | nindent 14 }}
    {{- with .Values.networkPolicy.clients }}
    - from: {{- toYaml . | nindent 8 }}
      ports:
        - { port: 9092 }
        - { port: 11092 }
        {{- range $loop := until (sub (include "chronik.cores" $ | int) 1 | int) }}
        - { port: {{ add 12092 (mul 10 $loop) }} }
        {{- end }}
    {{- end }}
    # The jobs of the chart.
    - from:
        - podSelector:
            matchLabels: { app.kubernetes.io/instance: {{ .Release.Name | quote }} }
            matchExpressions: [{ key: app.kubernetes.io/component, operator: In, values: [users, removal] }]
    {{- if .Values.external.addresses }}
    - ports:
        - { port: 9094 }
    {{- end }}
    {{- with .Values.networkPolicy.monitoring }}
    - from: {{- toYaml . | nindent 8 }}
      ports:
        - { port: 10092 }
    {{- end }}
{{- end }}
