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
  template:
    metadata:
      # Without the name of the software: the services would take the pod for a node.
      labels:
        app.kubernetes.io/instance: {{ .Release.Name }}
        app.kubernetes.io/component: users
    spec:
      restartPolicy: OnFailure
      automountServiceAccountToken: false
      enableServiceLinks: false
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
      containers:
        - name: users
          image: {{ include "chronik.image" . }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [sh, -ec]
          args:
            - |
              for file in /users/*; do
                /etc/chronik/bin/admin user set "${file##*/}" --keep-jaas < "$file"
              done
          env: {{- include "chronik.adminVariables" . | nindent 12 }}
          securityContext: {{- include "chronik.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - { name: users, mountPath: /users, readOnly: true }
            - { name: secure, mountPath: /etc/chronik/secure, readOnly: true }
            - { name: scripts, mountPath: /etc/chronik/bin }
            - { name: temporary, mountPath: /tmp }
      volumes:
        - name: users
          secret: { secretName: {{ .Values.security.users }}, defaultMode: 0440 }
        - name: secure
          secret: { secretName: {{ include "chronik.secret" . }}, defaultMode: 0440 }
        - name: scripts
          configMap: { name: {{ include "chronik.name" . }}-scripts, defaultMode: 0555 }
        - name: temporary
          emptyDir: {}
{{- end }}
