# Names for the nodes. They must find each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "chronik.nodes" . }}
  labels: {{- include "chronik.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "chronik.selector" . | nindent 4 }}
  ports:
    - { name: kafka, port: 9092 }
    - { name: raft, port: 9093 }
    - { name: metrics, port: 10092 }
---
# For the first connection of clients, and for the console.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "chronik.name" . }}
  labels: {{- include "chronik.labels" . | nindent 4 }}
spec:
  selector: {{- include "chronik.selector" . | nindent 4 }}
  ports:
    - { name: kafka, port: 9092 }
    - { name: console, port: 11092 }
{{- if include "chronik.hasNodeServices" . }}
{{- range $id := until (int .Values.replicas) }}
{{- $pod := printf "%s-%d" (include "chronik.name" $) $id }}
---
# The address of one node, which stays when its pod is replaced.
apiVersion: v1
kind: Service
metadata:
  name: {{ $pod }}
  labels: {{- include "chronik.labels" $ | nindent 4 }}
spec:
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: {{ $pod }}
  ports:
    - { name: kafka, port: 9092 }
    - { name: raft, port: 9093 }
    # Not named metrics: Prometheus would find each node twice.
    - { name: health, port: 10092 }
    - { name: console, port: 11092 }
    {{- range $loop := until (sub (include "chronik.cores" $ | int) 1 | int) }}
    - { name: kafka-{{ add 2 $loop }}, port: {{ add 12092 (mul 10 $loop) }} }
    - { name: raft-{{ add 2 $loop }}, port: {{ add 12093 (mul 10 $loop) }} }
    {{- end }}
{{- end }}
{{- end }}
