{{- $security := .Values.security }}
{{- $isManaged := include "chronik.isCertManager" . }}
{{- if and (or $isManaged $security.secret $security.users) (not $security.enabled) }}
{{- fail "security.secret, security.users and security.certManager need security.enabled=true" }}
{{- end }}
{{- if and $isManaged (or $security.secret (not $security.certManager.adminSecret)) }}
{{- fail "security.certManager needs security.certManager.adminSecret, and cannot be combined with security.secret" }}
{{- end }}
{{- if and $security.certManager.adminSecret (not $isManaged) }}
{{- fail "security.certManager.adminSecret has no effect without security.certManager.issuerRef or security.certManager.secret" }}
{{- end }}
{{- if and $security.enabled (not $security.secret) (not $isManaged) }}
{{- if not (lookup "v1" "Secret" .Release.Namespace "") }}
{{- fail "Without access to the cluster, as in helm template and Argo CD, each rendering would create a new authority and lock all clients out. Set security.secret or security.certManager; see docs/kubernetes.md." }}
{{- end }}
{{- $secret := include "chronik.secret" . }}
{{- $known := lookup "v1" "Secret" .Release.Namespace $secret }}
{{- $data := $known.data | default dict }}
{{- $notes := dig "metadata" "annotations" dict $known }}
{{- $hosts := include "chronik.hosts" . }}
{{- $renewAt := get $notes "chronik.io/renew-at" }}
{{- $isCurrent := and (eq (get $notes "chronik.io/hosts") $hosts) (lt (now | date "2006-01-02") $renewAt) }}
{{- if and (not $isCurrent) (or (not $known) (hasKey $data "authority-key.pem")) }}
{{- /* The authority and the password stay, so that clients notice nothing. */}}
{{- $authority := dict }}
{{- $password := randAlphaNum 32 }}
{{- if $known }}
{{- $authority = buildCustomCert (get $data "authority.pem") (get $data "authority-key.pem") }}
{{- $password = get $data "admin.properties" | b64dec | regexFind "password=\"[^\"]+" | trimPrefix "password=\"" | required (printf "admin.properties in the secret %s has no password" $secret) }}
{{- else }}
{{- $authority = genCA "Chronik authority" 3650 }}
{{- end }}
{{- $names := fromJson $hosts }}
{{- $node := genSignedCert "chronik-node" $names.addresses $names.names 825 $authority }}
{{- $admin := genSignedCert "admin" nil nil 825 $authority }}
{{- $client := dict "bootstrap" (include "chronik.bootstrap" .) "password" $password "authority" $authority "admin" $admin }}
{{- $_ := set $data "authority.pem" (b64enc $authority.Cert) }}
{{- $_ = set $data "authority-key.pem" (b64enc $authority.Key) }}
{{- $_ = set $data "server.pem" (printf "%s%s" $node.Key $node.Cert | b64enc) }}
{{- $_ = set $data "admin.properties" (include "chronik.adminProperties" $client | b64enc) }}
{{- $renewAt = now | dateModify "8760h" | date "2006-01-02" }}
{{- end }}
# An authority, a certificate for all nodes, and an administrator. Whoever has authority-key.pem can add nodes.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $secret }}
  labels: {{- include "chronik.labels" . | nindent 4 }}
  annotations:
    # Data and clients outlive the release.
    helm.sh/resource-policy: keep
    # An upgrade issues new certificates when these names have changed, or after this day.
    chronik.io/hosts: {{ quote $hosts }}
    chronik.io/renew-at: {{ quote $renewAt }}
data: {{- toYaml $data | nindent 2 }}
{{- end }}
