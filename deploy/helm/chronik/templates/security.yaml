{{- if and .Values.security.enabled (not .Values.security.secret) }}
{{- $secret := include "chronik.secret" . }}
{{- $known := lookup "v1" "Secret" .Release.Namespace $secret }}
# An authority, a certificate for all nodes, and an administrator: the files of `chronik secure`.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $secret }}
  labels: {{- include "chronik.labels" . | nindent 4 }}
  annotations:
    # Data and clients outlive the release.
    helm.sh/resource-policy: keep
{{- if $known }}
data: {{- toYaml $known.data | nindent 2 }}
{{- else }}
{{- $days := 825 }}
{{- $authority := genCA "Chronik authority" 3650 }}
{{- $name := include "chronik.name" . }}
{{- $nodes := printf "%s.%s.svc" (include "chronik.nodes" .) .Release.Namespace }}
{{- $services := list $name (printf "%s.%s" $name .Release.Namespace) (printf "%s.%s.svc" $name .Release.Namespace) }}
{{- $hosts := concat (list "localhost" (printf "*.%s" $nodes)) $services }}
{{- $node := genSignedCert "chronik-node" (list "127.0.0.1") $hosts $days $authority }}
{{- $admin := genSignedCert "admin" nil nil $days $authority }}
{{- $password := randAlphaNum 32 }}
stringData:
  authority.pem: {{ $authority.Cert | quote }}
  # Whoever has it can add nodes. `chronik secure` needs it to renew the certificate of the nodes.
  authority-key.pem: {{ $authority.Key | quote }}
  server.pem: {{ printf "%s%s" $node.Key $node.Cert | quote }}
  admin.properties: |
    bootstrap.servers={{ $name }}.{{ .Release.Namespace }}.svc:9092
    security.protocol=SASL_SSL
    sasl.mechanism=PLAIN
    sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="{{ $password }}";
    ssl.truststore.type=PEM
    ssl.truststore.certificates={{ $authority.Cert | trim | replace "\n" "\\n" }}
    ssl.keystore.type=PEM
    ssl.keystore.certificate.chain={{ $admin.Cert | trim | replace "\n" "\\n" }}
    ssl.keystore.key={{ $admin.Key | trim | replace "\n" "\\n" }}
{{- end }}
{{- end }}
