{{- include "conclave.validate" . -}}
{{- include "conclave.validateUpgrade" . -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "conclave.metadata" . | nindent 2 }}
data:
  {{- include "conclave.members" . | nindent 2 }}
  {{- with include "conclave.formerConfig" . }}
  node.yaml: {{ quote . }}
  {{- end }}
