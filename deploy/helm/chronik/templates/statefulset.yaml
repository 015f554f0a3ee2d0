{{- $name := include "chronik.name" . }}
{{- $scheme := ternary "HTTPS" "HTTP" .Values.security.enabled }}
{{- $wal := .Values.persistence.wal | default dict }}
{{- if and $wal.storageClass (not $wal.size) }}{{ fail "persistence.wal.storageClass has no effect without persistence.wal.size" }}{{ end }}
{{- $annotations := deepCopy (.Values.podAnnotations | default dict) }}
{{- if .Values.external.addresses }}
{{- /* Changed addresses restart the pods; added and removed ones do not. */}}
{{- $now := printf "%s," (join "," .Values.external.addresses) }}
{{- $before := lookup "v1" "ConfigMap" .Release.Namespace (print $name "-size") | dig "data" "external.addresses" "" | printf "%s," }}
{{- $mark := include "chronik.running" . | fromJson | dig "spec" "template" "metadata" "annotations" "chronik.io/addresses" "" }}
{{- $stays := and $mark (or (hasPrefix $before $now) (hasPrefix $now $before)) }}
{{- $_ := set $annotations "chronik.io/addresses" (ternary $mark (sha256sum $now) (not (not $stays))) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "chronik.labels" . | nindent 4 }}
spec:
  serviceName: {{ include "chronik.nodes" . }}
  replicas: {{ .Values.replicas }}
  # A node is ready only when it has found the others, so they have to start together.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  # Time for leadership to return to a restarted node. Older controllers ignore it, so the readiness probe waits for the replicas.
  minReadySeconds: 20
  selector:
    matchLabels: {{- include "chronik.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "chronik.labels" . | nindent 8 }}
        {{- range $name, $value := .Values.podLabels }}
        {{ $name }}: {{ $value | quote }}
        {{- end }}
      {{- with $annotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "chronik.serviceAccount" . }}
      automountServiceAccountToken: false
      # Kubernetes would add variables that look like settings.
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      securityContext: {{- include "chronik.podSecurity" . | nindent 8 }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      topologySpreadConstraints:
        {{- range $key := list "kubernetes.io/hostname" .Values.zones.label | uniq }}
        - maxSkew: 1
          topologyKey: {{ $key }}
          whenUnsatisfiable: {{ and $.Values.zones.enabled (eq $key $.Values.zones.label) | ternary "DoNotSchedule" "ScheduleAnyway" }}
          labelSelector:
            matchLabels: {{- include "chronik.selector" $ | nindent 14 }}
        {{- end }}
      {{- if or .Values.zones.enabled .Values.external.addresses }}
      initContainers:
        - name: prepare
          image: {{ include "chronik.image" . }}
          imagePullPolicy: {{ include "chronik.pullPolicy" . }}
          command: [node, /etc/chronik/bin/prepare.mjs]
          env:
            {{- include "chronik.podIndex" . | nindent 12 }}
            - name: EXTERNAL_ADDRESSES
              {{- include "chronik.fromSize" (dict "root" . "key" "external.addresses") | nindent 14 }}
            {{- if .Values.zones.enabled }}
            - name: NODE_NAME
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            - name: ZONE_LABEL
              value: {{ .Values.zones.label | quote }}
            - name: NODE_EXTRA_CA_CERTS
              value: /api/ca.crt
            {{- end }}
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext: {{- include "chronik.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - { name: scripts, mountPath: /etc/chronik/bin }
            - { name: pod, mountPath: /pod }
            {{- if .Values.zones.enabled }}
            - { name: api, mountPath: /api }
            {{- end }}
      {{- end }}
      containers:
        - name: chronik
          image: {{ include "chronik.image" . }}
          imagePullPolicy: {{ include "chronik.pullPolicy" . }}
          args: [sh, /etc/chronik/bin/start, standalone]
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            {{- include "chronik.podIndex" . | nindent 12 }}
            - name: WANTED_REPLICAS
              valueFrom:
                configMapKeyRef: { name: {{ $name }}-wanted, key: replicas, optional: true }
            {{- include "chronik.adminVariables" . | nindent 12 }}
            {{- include "chronik.settings" . | trim | nindent 12 }}
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- with .Values.envFrom }}
          envFrom: {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            - { name: kafka, containerPort: 9092 }
            - { name: raft, containerPort: 9093 }
            - { name: metrics, containerPort: 10092 }
            - { name: console, containerPort: 11092 }
            {{- if .Values.external.addresses }}
            - { name: external, containerPort: 9094 }
            {{- end }}
          # Answers from early in the start on; recovery of a large log takes its time.
          livenessProbe:
            httpGet: { path: /health/live, port: metrics, scheme: {{ $scheme }} }
            initialDelaySeconds: 10
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # A restarted node is ready when its replicas have caught up, and the cluster can spare the pods that an upgrade stops next.
          readinessProbe:
            httpGet: { path: "/health/ready?replicas&next=lower", port: metrics, scheme: {{ $scheme }} }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 7
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext: {{- include "chronik.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - { name: data, mountPath: /data }
            {{- if $wal.size }}
            - { name: wal, mountPath: /wal }
            {{- end }}
            - { name: temporary, mountPath: /tmp }
            - { name: scripts, mountPath: /etc/chronik/bin }
            - { name: pod, mountPath: /pod, readOnly: true }
            {{- if .Values.security.enabled }}
            - { name: secure, mountPath: /etc/chronik/secure, readOnly: true }
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        # SQL queries write here what does not fit into memory.
        - name: temporary
          emptyDir: {}
        - name: pod
          emptyDir: {}
        - name: scripts
          configMap: { name: {{ $name }}-scripts, defaultMode: 0555 }
        {{- if .Values.zones.enabled }}
        # Only the init container has the token.
        - name: api
          projected:
            sources:
              - serviceAccountToken: { path: token }
              - configMap: { name: kube-root-ca.crt }
        {{- end }}
        {{- if .Values.security.enabled }}
        - name: secure
          secret:
            secretName: {{ include "chronik.secret" . }}
            defaultMode: 0440
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
    {{- if $wal.size }}
    - metadata:
        name: wal
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $wal.storageClass | default .Values.persistence.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ $wal.size }}
    {{- end }}
