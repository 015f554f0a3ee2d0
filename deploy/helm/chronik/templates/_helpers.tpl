{{- define "chronik.name" -}}
{{- .Release.Name | trunc 40 | trimSuffix "-" -}}
{{- end -}}

{{/* The headless service, which gives each node a name that stays. */}}
{{- define "chronik.nodes" -}}
{{- include "chronik.name" . }}-nodes
{{- end -}}

{{- define "chronik.selector" -}}
app.kubernetes.io/name: chronik
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end -}}

{{- define "chronik.labels" -}}
{{ include "chronik.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
{{- end -}}

{{- define "chronik.image" -}}
{{- /* Only toJson writes a large number without an exponent. */ -}}
{{- $tag := .Values.image.tag | default .Chart.AppVersion -}}
{{ .Values.image.repository }}:{{ kindIs "string" $tag | ternary $tag (toJson $tag) }}
{{- end -}}

{{- define "chronik.pullPolicy" -}}
{{ .Values.image.pullPolicy | default (eq .Values.image.repository "chronik" | ternary "Never" "IfNotPresent") }}
{{- end -}}

{{- define "chronik.bootstrap" -}}
{{ include "chronik.name" . }}.{{ .Release.Namespace }}.svc:9092
{{- end -}}

{{- define "chronik.serviceAccount" -}}
{{ .Values.serviceAccount.name | default (ternary (include "chronik.name" .) "default" .Values.serviceAccount.create) }}
{{- end -}}

{{- define "chronik.podIndex" -}}
- name: POD_INDEX
  valueFrom:
    fieldRef:
      fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
{{- end -}}

{{/*
Not empty if each node has a service of its own. Its address outlasts the pod, whereas the name of a pod keeps the former address in caches.
A certificate that the chart does not issue may lack the names.
*/}}
{{- define "chronik.hasNodeServices" -}}
{{- $security := .Values.security -}}
{{- if ne (toString (dig "nodeServices" "auto" .Values.AsMap)) "auto" -}}
{{- if .Values.nodeServices }}true{{ end -}}
{{- else if not (or $security.secret $security.certManager.secret) -}}
{{- $known := and $security.enabled (not $security.certManager.issuerRef) (lookup "v1" "Secret" .Release.Namespace (include "chronik.secret" .)) -}}
{{- if or (not $known) (hasKey $known.data "authority-key.pem") }}true{{ end -}}
{{- end -}}
{{- end -}}

{{/* Follows the name of a pod in the host name of its node. */}}
{{- define "chronik.nodeDomain" -}}
{{- if not (include "chronik.hasNodeServices" .) }}{{ include "chronik.nodes" . }}.{{ end }}{{ .Release.Namespace }}.svc
{{- end -}}

{{/* The StatefulSet before this upgrade, as JSON; empty at an installation, and without access to the cluster. */}}
{{- define "chronik.running" -}}
{{- lookup "apps/v1" "StatefulSet" .Release.Namespace (include "chronik.name" .) | toJson -}}
{{- end -}}

{{/* Every node with its id, which is the number of its pod. */}}
{{- define "chronik.peers" -}}
{{- $names := list -}}
{{- $domain := include "chronik.nodeDomain" . -}}
{{- range $id := until (int .Values.replicas) -}}
{{- $host := printf "%s-%d.%s" (include "chronik.name" $) $id $domain -}}
{{- $names = append $names (printf "%d@%s:9092:9093" $id $host) -}}
{{- end -}}
{{- join "," $names -}}
{{- end -}}

{{/* The source of a variable that depends on the number of replicas. In the pods' template, its value would restart them all. */}}
{{- define "chronik.fromSize" -}}
valueFrom:
  configMapKeyRef: { name: {{ include "chronik.name" .root }}-size, key: {{ .key }} }
{{- end -}}

{{/* A pod that runs .script with the command `admin`. .volume, if given, is mounted under its name; .variable is added. */}}
{{- define "chronik.adminPod" -}}
{{- $values := .root.Values -}}
metadata:
  # Without the name of the software: the services would take the pod for a node.
  labels:
    app.kubernetes.io/instance: {{ .root.Release.Name }}
    app.kubernetes.io/component: {{ .name }}
spec:
  restartPolicy: OnFailure
  automountServiceAccountToken: false
  enableServiceLinks: false
  securityContext: {{- include "chronik.podSecurity" .root | nindent 4 }}
  {{- with $values.image.pullSecrets }}
  imagePullSecrets: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with $values.nodeSelector }}
  nodeSelector: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with $values.tolerations }}
  tolerations: {{- toYaml . | nindent 4 }}
  {{- end }}
  containers:
    - name: {{ .name }}
      image: {{ include "chronik.image" .root }}
      imagePullPolicy: {{ include "chronik.pullPolicy" .root }}
      command: [sh, -ec]
      args: [{{ quote .script }}]
      env: {{- include "chronik.adminVariables" .root | nindent 8 }}
        {{- with .variable }}
        - {{ toJson . }}
        {{- end }}
      securityContext: {{- include "chronik.containerSecurity" .root | nindent 8 }}
      volumeMounts:
        - { name: scripts, mountPath: /etc/chronik/bin }
        - { name: temporary, mountPath: /tmp }
        {{- if $values.security.enabled }}
        - { name: secure, mountPath: /etc/chronik/secure, readOnly: true }
        {{- end }}
        {{- with .volume }}
        - { name: {{ .name }}, mountPath: /{{ .name }}, readOnly: true }
        {{- end }}
  volumes:
    - name: scripts
      configMap: { name: {{ include "chronik.name" .root }}-scripts, defaultMode: 0555 }
    - name: temporary
      emptyDir: {}
    {{- if $values.security.enabled }}
    - name: secure
      secret: { secretName: {{ include "chronik.secret" .root }}, defaultMode: 0440 }
    {{- end }}
    {{- with .volume }}
    - {{ toJson . }}
    {{- end }}
{{- end -}}

{{- define "chronik.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities:
  drop: [ALL]
{{- end -}}

{{- define "chronik.podSecurity" -}}
runAsNonRoot: true
{{- $id := .Values.userId | default 1000 }}
{{- if ne (toString $id) "auto" }}
runAsUser: {{ int64 $id }}
runAsGroup: {{ int64 $id }}
fsGroup: {{ int64 $id }}
{{- end }}
fsGroupChangePolicy: OnRootMismatch
seccompProfile:
  type: RuntimeDefault
{{- end -}}
