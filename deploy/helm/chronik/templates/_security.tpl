{{/* Not empty if the certificate comes from cert-manager. */}}
{{- define "chronik.isCertManager" -}}
{{- if or .Values.security.certManager.secret .Values.security.certManager.issuerRef }}true{{ end -}}
{{- end -}}

{{- define "chronik.secret" -}}
{{- $ending := ternary "security" "tls" (empty (include "chronik.isCertManager" .)) -}}
{{- .Values.security.certManager.secret | default .Values.security.secret | default (printf "%s-%s" (include "chronik.name" .) $ending) -}}
{{- end -}}

{{/* The names and addresses in the certificate of the nodes, as JSON. */}}
{{- define "chronik.hosts" -}}
{{- $name := include "chronik.name" . -}}
{{- $service := printf "%s.%s" $name .Release.Namespace -}}
{{- $nodes := printf "*.%s.%s.svc" (include "chronik.nodes" .) .Release.Namespace -}}
{{- $domain := .Values.clusterDomain -}}
{{- $names := list "localhost" $name $service (printf "%s.svc" $service) (printf "%s.svc.%s" $service $domain) $nodes (printf "%s.%s" $nodes $domain) -}}
{{- /* With room to grow, so that a new pod need not wait for a new certificate. */ -}}
{{- if include "chronik.hasNodeServices" . -}}
{{- range $id := until (max 9 .Values.replicas | int) }}{{ $names = append $names (printf "%s-%d.%s.svc" $name $id $.Release.Namespace) }}{{ end -}}
{{- end -}}
{{- $addresses := list "127.0.0.1" -}}
{{- range .Values.external.addresses -}}
{{- $host := regexReplaceAll ":[0-9]+$" . "" | trimAll "[]" -}}
{{- if regexMatch "^[0-9.]+$|:" $host }}{{ $addresses = append $addresses $host }}{{ else }}{{ $names = append $names $host }}{{ end -}}
{{- end -}}
{{- dict "names" (uniq $names) "addresses" (uniq $addresses) | toJson -}}
{{- end -}}

{{- define "chronik.adminProperties" -}}
bootstrap.servers={{ .bootstrap }}
security.protocol=SASL_SSL
sasl.mechanism=PLAIN
sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="{{ .password }}";
ssl.truststore.type=PEM
ssl.truststore.certificates={{ .authority.Cert | trim | replace "\n" "\\n" }}
ssl.keystore.type=PEM
ssl.keystore.certificate.chain={{ .admin.Cert | trim | replace "\n" "\\n" }}
ssl.keystore.key={{ include "chronik.pkcs8" .admin.Key | replace "\n" "\\n" }}
{{ end -}}

{{/* Helm writes RSA keys as PKCS#1, and Kafka's tools read only PKCS#8: the same bytes behind a header that names the algorithm. */}}
{{- define "chronik.pkcs8" -}}
{{- $key := regexReplaceAll "-----[A-Z ]+-----|\\s" . "" | b64dec -}}
{{- $algorithm := "\x02\x01\x00\x30\x0d\x06\x09\x2a\x86\x48\x86\xf7\x0d\x01\x01\x01\x05\x00" -}}
{{- $content := printf "%s\x04%s%s" $algorithm (include "chronik.derLength" $key) $key -}}
{{- $text := printf "\x30%s%s" (include "chronik.derLength" $content) $content | b64enc -}}
-----BEGIN PRIVATE KEY-----
{{ regexFindAll ".{1,64}" $text -1 | join "\n" }}
-----END PRIVATE KEY-----
{{- end -}}

{{/* The length of the bytes in DER's form for 256 to 65,535. Templates can only make a byte from Base64. */}}
{{- define "chronik.derLength" -}}
{{- $digits := splitList "" "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/" -}}
{{- $number := add (mul 130 65536) (len .) -}}
{{- $text := "" -}}
{{- range list 262144 4096 64 1 }}{{ $text = print $text (index $digits (mod (div $number .) 64)) }}{{ end -}}
{{- b64dec $text -}}
{{- end -}}

{{/* What the script `admin` needs. */}}
{{- define "chronik.adminVariables" -}}
- name: BOOTSTRAP
  value: {{ include "chronik.bootstrap" . }}
{{- if include "chronik.isCertManager" . }}
- name: ADMIN_PASSWORD
  valueFrom:
    secretKeyRef: { name: {{ .Values.security.certManager.adminSecret | quote }}, key: password }
{{- end }}
{{- end -}}

{{/* The settings of security, as JSON. With cert-manager's files they are those that the setting `secure` stands for. */}}
{{- define "chronik.securitySettings" -}}
{{- $folder := "/etc/chronik/secure" -}}
{{- if include "chronik.isCertManager" . -}}
{{- dict
  "listener.security.protocol.map" "PLAINTEXT:SASL_SSL,EXTERNAL:SASL_SSL,CONTROLLER:SSL,METRICS:SASL_SSL"
  "ssl.keystore.key.file" (print $folder "/tls.key")
  "ssl.keystore.certificate.chain.file" (print $folder "/tls.crt")
  "ssl.truststore.location" (print $folder "/ca.crt")
  "sasl.enabled.mechanisms" "SCRAM-SHA-512,SCRAM-SHA-256,PLAIN"
  "sasl.jaas.config" "org.apache.kafka.common.security.plain.PlainLoginModule required user_admin=\"$(ADMIN_PASSWORD)\";"
  "authorizer.class.name" "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
  "super.users" (printf "User:admin;User:CN=%s" .Values.security.certManager.commonName)
  | toJson -}}
{{- else if .Values.external.addresses -}}
{{- dict "secure" $folder "listener.security.protocol.map" "EXTERNAL:SASL_SSL" | toJson -}}
{{- else -}}
{{- ternary (dict "secure" $folder) dict .Values.security.enabled | toJson -}}
{{- end -}}
{{- end -}}
