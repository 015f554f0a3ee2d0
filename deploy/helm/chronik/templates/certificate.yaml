{{- with .Values.security.certManager.issuerRef }}
{{- $names := include "chronik.hosts" $ | fromJson }}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ include "chronik.name" $ }}
  labels: {{- include "chronik.labels" $ | nindent 4 }}
spec:
  secretName: {{ include "chronik.secret" $ }}
  issuerRef: {{- toYaml . | nindent 4 }}
  commonName: {{ $.Values.security.certManager.commonName | quote }}
  dnsNames: {{ toJson $names.names }}
  ipAddresses: {{ toJson $names.addresses }}
  # Nodes are clients of each other.
  usages: [digital signature, key encipherment, server auth, client auth]
  privateKey: { encoding: PKCS8 }
{{- end }}
