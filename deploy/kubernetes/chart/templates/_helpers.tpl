{{- define "conclave.site" -}}
{{- $site := default .Release.Name .Values.site -}}
{{- if not (regexMatch "^[a-z]([a-z0-9-]{0,30}[a-z0-9])?$" $site) -}}
{{- fail (printf "site %q: write 1 to 32 lower-case letters, digits and dashes, a letter first, such as munich" $site) -}}
{{- end -}}
{{- $site -}}
{{- end }}

{{- /* Labels of all objects, and their selector. Monitoring takes the label site from the instance. */}}
{{- define "conclave.labels" -}}
app.kubernetes.io/name: conclave
app.kubernetes.io/instance: {{ include "conclave.site" . | quote }}
{{- end }}

{{- define "conclave.metadata" -}}
name: {{ include "conclave.site" . | quote }}
labels:
  {{- include "conclave.labels" . | nindent 2 }}
{{- end }}

{{- /* The name at which the nodes speak HTTPS; empty if they do not. */}}
{{- define "conclave.httpsName" -}}
{{- if .Values.tls.secret }}{{ .Values.tls.hostname }}{{ else }}{{ .Values.settings | default dict | dig "domain" "" }}{{ end -}}
{{- end }}

{{- /* The port of SIP over TLS; empty without a certificate. */}}
{{- define "conclave.sipTLSPort" -}}
{{- if or (include "conclave.httpsName" .) (.Values.secretFiles | default dict | dig "sip-tls-cert" "") (.Values.settings | default dict | dig "sip-tls-cert" "") -}}
{{- .Values.ports.sipTLS -}}
{{- end -}}
{{- end }}

{{- /* The separate port of health and metrics; empty if they share that of the API. */}}
{{- define "conclave.monitoringPort" -}}
{{- if or .Values.ports.monitoring (include "conclave.httpsName" .) -}}
{{- default 8081 .Values.ports.monitoring -}}
{{- end -}}
{{- end }}

{{- define "conclave.monitoringPortName" -}}
{{- if include "conclave.monitoringPort" . }}monitoring{{ else }}api{{ end -}}
{{- end }}

{{- /* The seconds that a node has to stop: 30 more than its stop-timeout, and at least 90. Helm parses a duration only to move a date. */}}
{{- define "conclave.gracePeriod" -}}
{{- $from := toDate "2006" "2000" -}}
{{- $until := dateModify (.Values.settings | default dict | dig "stop-timeout" "0s" | toString) $from -}}
{{- sub (unixEpoch $until) (unixEpoch $from) | add 30 | max 90 -}}
{{- end }}

{{- /* A value as text. Helm reads all numbers as floats, and would print a large one with an exponent. */}}
{{- define "conclave.scalar" -}}
{{- if kindIs "float64" . }}{{ toJson . }}{{ else }}{{ . }}{{ end -}}
{{- end }}

{{- /* Fails for TCP ports that a node could not bind. */}}
{{- define "conclave.validatePorts" -}}
{{- $ports := dict "sip" .Values.ports.sip "sipTLS" (include "conclave.sipTLSPort" .) "http" .Values.ports.http
  "monitoring" (include "conclave.monitoringPort" .) -}}
{{- $sysctl := "net.ipv4.ip_unprivileged_port_start" -}}
{{- $lowest := .Values.hostSettings.sysctls | default dict | dig $sysctl 1024 | int -}}
{{- $taken := dict -}}
{{- range $i := until 4 -}}
{{- $_ := set $taken (toString (add (int $.Values.ports.cluster) $i)) "cluster" -}}
{{- end -}}
{{- range $name, $port := $ports -}}
{{- with int $port -}}
{{- if lt . $lowest -}}
{{- fail (printf "ports.%s: the node may not bind port %d; set %s to that on the hosts, and in hostSettings.sysctls" $name . $sysctl) -}}
{{- end -}}
{{- if hasKey $taken (toString .) -}}
{{- fail (printf "ports.%s and ports.%s both use %d: change one" (get $taken (toString .)) $name .) -}}
{{- end -}}
{{- $_ := set $taken (toString .) $name -}}
{{- end -}}
{{- end -}}
{{- end }}

{{- /* Fails for values that would be ignored, and for a namespace that would refuse the pods. */}}
{{- define "conclave.validate" -}}
{{- $owners := dict "site" "site" "node" "site" "founders" "nodes" "join" "join" "store" "store" "store-file" "store"
  "sip" "ports.sip" "sip-tls" "ports.sipTLS" "http" "ports.http" "monitoring" "ports.monitoring" "cluster" "ports.cluster"
  "rtp" "ports.rtp" "tls-cert" "tls.secret" "tls-key" "tls.secret" "cluster-dir" "clusterSecret" "data" "storage"
  "service-address" "serviceAddresses" -}}
{{- $settings := default dict .Values.settings -}}
{{- $files := default dict .Values.secretFiles -}}
{{- range $key := keys $settings $files -}}
{{- with get $owners $key -}}
{{- fail (printf "%s: the chart sets this key; use the value %s instead" $key .) -}}
{{- end -}}
{{- if and (hasKey $settings $key) (hasKey $files $key) -}}
{{- fail (printf "%s is in both settings and secretFiles: remove one" $key) -}}
{{- end -}}
{{- end -}}
{{- range $key, $value := pick $settings "send-batching" "country" -}}
{{- if kindIs "bool" $value -}}
{{- fail (printf "settings.%s: YAML reads its value as %v; put it in quotes" $key $value) -}}
{{- end -}}
{{- end -}}
{{- $given := merge (dict) $settings $files -}}
{{- if ne (hasKey $given "sip-tls-cert") (hasKey $given "sip-tls-key") -}}
{{- fail "sip-tls-cert and sip-tls-key belong together: add the other one" -}}
{{- end -}}
{{- include "conclave.validatePorts" . -}}
{{- with .Values.serviceAddresses -}}
{{- if lt (len .) (int $.Values.nodes) -}}
{{- fail (printf "serviceAddresses has %d entries for %d nodes: write one for each node" (len .) (int $.Values.nodes)) -}}
{{- end -}}
{{- end -}}
{{- $byte := "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])" -}}
{{- range $entry := .Values.serviceAddresses -}}
{{- range regexSplit "[,=]" $entry -1 -}}
{{- if not (regexMatch (printf "^(%s([.]%s){3}|([0-9A-Fa-f]{0,4}:){2,7}[0-9A-Fa-f]{0,4})$" $byte $byte) .) -}}
{{- fail (printf "serviceAddresses: %q is no IP address; write one such as 192.0.2.20, without a port or a prefix length" .) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- if and .Values.tls.secret (hasKey $settings "domain") -}}
{{- fail "tls.secret and settings.domain both provide the certificate: remove one" -}}
{{- end -}}
{{- if and .Values.tls.secret (not .Values.tls.hostname) -}}
{{- fail "tls.hostname is missing: write a name that the certificate has" -}}
{{- end -}}
{{- if .Values.podSecurity.check -}}
{{- $label := "pod-security.kubernetes.io/enforce" -}}
{{- $level := lookup "v1" "Namespace" "" .Release.Namespace | dig "metadata" "labels" $label "privileged" -}}
{{- if ne $level "privileged" -}}
{{- $fix := printf "kubectl label --overwrite namespace %s %s=privileged" .Release.Namespace $label -}}
{{- fail (printf "the namespace's Pod Security level %s forbids host networking; run: %s" $level $fix) -}}
{{- end -}}
{{- end -}}
{{- end }}

{{- /* Fails for an upgrade that would take a second node down. The controller restarts the last pod whatever the state of the others. */}}
{{- define "conclave.validateUpgrade" -}}
{{- $site := include "conclave.site" . -}}
{{- with and .Release.IsUpgrade (not .Values.skipUpgradeCheck) (lookup "apps/v1" "StatefulSet" .Release.Namespace $site) -}}
{{- $running := int .spec.replicas -}}
{{- $down := list -}}
{{- $up := false -}}
{{- range $i := until $running -}}
{{- $name := printf "%s-%d" $site $i -}}
{{- $pod := lookup "v1" "Pod" $.Release.Namespace $name -}}
{{- $ready := false -}}
{{- range dig "status" "conditions" list $pod -}}
{{- $ready = or $ready (and (eq .type "Ready") (eq .status "True") (not $pod.metadata.deletionTimestamp)) -}}
{{- end -}}
{{- $up = or $up $ready -}}
{{- if and (not $ready) (lt (add1 $i) $running) -}}
{{- $down = append $down $name -}}
{{- end -}}
{{- end -}}
{{- $removed := sub $running (int $.Values.nodes) -}}
{{- if not $up -}}
{{- else if $down -}}
{{- fail (printf "not ready: %s, and the upgrade would stop another node; wait, or set skipUpgradeCheck=true" (join ", " $down)) -}}
{{- else if gt $removed 1 -}}
{{- fail (printf "nodes: removing %d at once can cost the site its quorum; write %d first" $removed (sub $running 1)) -}}
{{- else if and (eq $removed 1) (ne (dig "metadata" "annotations" "checksum/values" "" .) (include "conclave.valuesChecksum" $)) -}}
{{- fail "nodes: other changes would restart a node while one is removed; make them in an upgrade of their own, first" -}}
{{- end -}}
{{- end -}}
{{- end }}

{{- /* Changes with all that may restart the pods. */}}
{{- define "conclave.valuesChecksum" -}}
{{- list .Chart.Version (omit .Values "nodes" "skipUpgradeCheck") | toJson | sha256sum -}}
{{- end }}

{{- /* The keys that follow from the number of nodes. They matter only at a node's first start, so a change restarts no pod. */}}
{{- define "conclave.members" -}}
{{- $site := include "conclave.site" . -}}
{{- $founders := list -}}
{{- $join := list -}}
{{- range $i := until (int .Values.nodes) -}}
{{- $founders = append $founders (printf "%s-%d" $site $i) -}}
{{- if lt $i 3 -}}
{{- $join = append $join (printf "%s-%d.%s:%d" $site $i $site (int $.Values.ports.cluster)) -}}
{{- end -}}
{{- end -}}
founders: {{ join "," $founders | quote }}
join: {{ concat $join (default list .Values.join) | join "," | quote }}
{{- end }}

{{- /* The settings that pods of the chart 0.2.0 read from the ConfigMap, while there may be such pods. */}}
{{- define "conclave.formerConfig" -}}
{{- $site := include "conclave.site" . -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $site -}}
{{- $rolling := ne (dig "status" "currentRevision" "" .) (dig "status" "updateRevision" "" .) -}}
{{- if or $rolling (not (dig "spec" "template" "metadata" "annotations" "conclave/node.yaml" "" .)) -}}
{{- lookup "v1" "ConfigMap" $.Release.Namespace $site | dig "data" "node.yaml" "" -}}
{{- end -}}
{{- end -}}
{{- end }}

{{- /* The other keys that all nodes of the site share. The node refuses a key that does not exist. */}}
{{- define "conclave.config" -}}
site: {{ include "conclave.site" . | quote }}
cluster-dir: /var/lib/conclave/cluster
rtp: {{ quote .Values.ports.rtp }}
{{- with include "conclave.sipTLSPort" . }}
sip-tls: {{ . }}
{{- end }}
{{- if .Values.tls.secret }}
tls-cert: /run/conclave/tls.crt
tls-key: /run/conclave/tls.key
{{- end }}
{{- range $key, $_ := .Values.secretFiles }}
{{ $key }}: /run/conclave/{{ $key }}
{{- end }}
{{- range $key, $value := .Values.settings }}
{{ $key }}: {{ include "conclave.scalar" $value | quote }}
{{- end }}
{{- end }}

{{- /*
Kubernetes gives capabilities only to root. With service addresses the container therefore starts as root, and this script becomes the
node's user with the two that it needs. It is first in PATH, so commands of kubectl exec run as the node does.
*/}}
{{- define "conclave.launcher" -}}
#!/bin/sh
case $CONCLAVE_NODE in
{{- range $i, $address := .Values.serviceAddresses }}
{{ include "conclave.site" $ }}-{{ $i }}) export CONCLAVE_SERVICE_ADDRESS={{ $address }} ;;
{{- end }}
esac
exec setpriv --reuid 7940 --inh-caps +net_admin,+net_raw --ambient-caps +net_admin,+net_raw /usr/bin/conclave "$@"
{{- end }}

{{- define "conclave.unprivileged" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities: {drop: [ALL]}
{{- end }}
