apiVersion: v2
name: conclave
description: One site of a Conclave voice-conferencing cluster
type: application
version: 0.3.0
appVersion: "0.3.0"
kubeVersion: ">=1.27.0-0" # unhealthyPodEvictionPolicy
home: https://github.com/conclave-voice/conclave
