{{- include "conclave.validate" . -}}
{{- include "conclave.validateUpgrade" . -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "conclave.metadata" . | nindent 2 }}
data:
  node.yaml: | # keys of docs/operator/configuration.md
    {{- include "conclave.config" . | nindent 4 }}
  {{- if .Values.serviceAddresses }}
  launcher: |
    {{- include "conclave.launcher" . | nindent 4 }}
  {{- end }}
