apiVersion: v2
name: chronik
description: A cluster of Chronik, a streaming server that speaks the Kafka protocol
type: application
# The chart is published with each release.
version: 0.9.0
appVersion: "0.9.0"
kubeVersion: ">=1.28.0-0"
keywords: [kafka, streaming, raft]
