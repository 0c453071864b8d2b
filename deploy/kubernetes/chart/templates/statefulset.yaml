{{- $site := include "conclave.site" . -}}
{{- $ports := .Values.ports -}}
{{- $monitoring := include "conclave.monitoringPort" . -}}
{{- $probed := include "conclave.monitoringPortName" . -}}
{{- $secrets := or .Values.tls.secret .Values.secretFiles -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "conclave.metadata" . | nindent 2 }}
  annotations:
    checksum/values: {{ include "conclave.valuesChecksum" . | quote }}
spec:
  serviceName: {{ quote $site }}
  replicas: {{ .Values.nodes }}
  # All start at once, since they wait for one another. An upgrade goes one by one.
  podManagementPolicy: Parallel
  minReadySeconds: 15
  selector:
    matchLabels:
      {{- include "conclave.labels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "conclave.labels" . | nindent 8 }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      annotations:
        # The settings are part of the pod, so that an old pod keeps its own during an upgrade. Keys: docs/operator/configuration.md
        conclave/node.yaml: |
          {{- include "conclave.config" . | nindent 10 }}
        {{- if .Values.serviceAddresses }}
        conclave/launcher: |
          {{- include "conclave.launcher" . | nindent 10 }}
        {{- end }}
        {{- with .Values.join }}
        checksum/join: {{ toJson . | sha256sum | quote }} # restarts the nodes
        {{- end }}
        kubectl.kubernetes.io/default-container: node
        {{- if not .Values.podMonitor.enabled }}
        prometheus.io/scrape: "true"
        prometheus.io/port: {{ default $ports.http $monitoring | quote }}
        {{- end }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      # Addresses are written into SIP and SDP, so a node has those of its machine.
      # The namespace needs the Pod Security level privileged for this.
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      automountServiceAccountToken: false
      enableServiceLinks: false # a service named conclave-... would set variables that the node reads as settings
      {{- range $key := list "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" "serviceAccountName" }}
      {{- with get $.Values $key }}
      {{ $key }}: {{ toJson . }}
      {{- end }}
      {{- end }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: conclave}
      # A node that is told to stop gives its conferences and calls to the others first.
      terminationGracePeriodSeconds: {{ include "conclave.gracePeriod" . }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 7940
        runAsGroup: 7940
        fsGroup: 7940
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        {{- if .Values.hostSettings.enabled }}
        - name: host-settings
          image: {{ quote .Values.image }}
          command: [sh, -euc]
          args:
            - |
              {{- range $name, $value := .Values.hostSettings.sysctls }}
              echo {{ include "conclave.scalar" $value | squote }} >/proc/sys/{{ replace "." "/" $name }}
              {{- end }}
          securityContext: {privileged: true, runAsNonRoot: false, runAsUser: 0, readOnlyRootFilesystem: true}
        {{- end }}
        # Certificates are taken from the secret at each start. The shared keys are taken once:
        # "conclave cluster rotate-key" changes them in the volume.
        - name: certificates
          image: {{ quote .Values.image }}
          command: [sh, -euc]
          args:
            - |
              umask 077
              mkdir -p /var/lib/conclave/cluster
              cd /var/lib/conclave/cluster
              tar -xf "/secret/$NODE.tar" ca.crt node.crt node.key
              tar -xf "/secret/$NODE.tar" --skip-old-files gossip.keys handover.keys
          env:
            - {name: NODE, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
          securityContext:
            {{- include "conclave.unprivileged" . | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/conclave}
            - {name: cluster, mountPath: /secret, readOnly: true}
      containers:
        - name: node
          image: {{ quote .Values.image }}
          {{- if .Values.serviceAddresses }}
          command: [/usr/local/bin/conclave]
          {{- end }}
          args: [run, --config, /etc/conclave/node.yaml]
          env:
            - {name: ADDRESS, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: CONCLAVE_NODE, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: CONCLAVE_FOUNDERS, valueFrom: {configMapKeyRef: {name: {{ quote $site }}, key: founders}}}
            - {name: CONCLAVE_JOIN, valueFrom: {configMapKeyRef: {name: {{ quote $site }}, key: join}}}
            - name: CONCLAVE_STORE
              valueFrom: {secretKeyRef: {name: {{ quote .Values.store.secret }}, key: {{ quote .Values.store.key }}}}
            - {name: CONCLAVE_SIP, value: "$(ADDRESS):{{ $ports.sip }}"}
            - {name: CONCLAVE_HTTP, value: "$(ADDRESS):{{ $ports.http }}"}
            - {name: CONCLAVE_CLUSTER, value: "$(ADDRESS):{{ $ports.cluster }}"}
            {{- with $monitoring }}
            - {name: CONCLAVE_MONITORING, value: "$(ADDRESS):{{ . }}"}
            {{- end }}
            {{- if .Values.tls.secret }}
            - {name: CONCLAVE_API, value: "https://{{ .Values.tls.hostname }}:{{ $ports.http }}"} # for kubectl exec
            {{- else if include "conclave.httpsName" . }}
            - {name: CONCLAVE_API, value: "https://{{ include "conclave.httpsName" . }}"} # for kubectl exec
            {{- else }}
            - {name: CONCLAVE_API, value: "http://$(ADDRESS):{{ $ports.http }}"} # for kubectl exec
            {{- end }}
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports: # of the machine, and so are those of rtp
            - {name: sip, containerPort: {{ $ports.sip }}, protocol: UDP}
            - {name: sip-tcp, containerPort: {{ $ports.sip }}, protocol: TCP}
            {{- with include "conclave.sipTLSPort" . }}
            - {name: sip-tls, containerPort: {{ . }}}
            {{- end }}
            - {name: api, containerPort: {{ $ports.http }}} # also the WebSocket of browsers
            {{- with $monitoring }}
            - {name: monitoring, containerPort: {{ . }}}
            {{- end }}
            - {name: rpc, containerPort: {{ $ports.cluster }}}
            - {name: raft, containerPort: {{ add $ports.cluster 1 }}}
            - {name: gossip, containerPort: {{ add $ports.cluster 2 }}, protocol: UDP}
            - {name: gossip-sites, containerPort: {{ add $ports.cluster 3 }}, protocol: UDP}
          # /healthz is 200 while a node migrates the database, drains, or has lost the database: none is a reason to kill it.
          startupProbe:
            httpGet: {path: /healthz, port: {{ $probed }}}
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /healthz, port: {{ $probed }}}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # A drain outlives a restart. If it counted here, the upgrade of a drained site would stop after one pod.
          readinessProbe:
            httpGet: {path: "/readyz?ignore=drain", port: {{ $probed }}}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            {{- if .Values.serviceAddresses }}
            runAsNonRoot: false # only until the launcher has become the node's user
            runAsUser: 0
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL], add: [NET_ADMIN, NET_RAW, SETUID]}
            {{- else }}
            {{- include "conclave.unprivileged" . | nindent 12 }}
            {{- end }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/conclave}
            - {name: config, mountPath: /etc/conclave, readOnly: true}
            {{- if .Values.serviceAddresses }}
            - {name: launcher, mountPath: /usr/local/bin, readOnly: true}
            {{- end }}
            {{- if $secrets }}
            - {name: secrets, mountPath: /run/conclave, readOnly: true}
            {{- end }}
            {{- with .Values.volumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: config
          downwardAPI:
            items: [{path: node.yaml, fieldRef: {fieldPath: "metadata.annotations['conclave/node.yaml']"}}]
        {{- if .Values.serviceAddresses }}
        - name: launcher
          downwardAPI:
            items: [{path: conclave, mode: 0555, fieldRef: {fieldPath: "metadata.annotations['conclave/launcher']"}}]
        {{- end }}
        - name: cluster
          secret: {secretName: {{ default (printf "%s-cluster" $site) .Values.clusterSecret | quote }}, defaultMode: 0440}
        {{- if $secrets }}
        - name: secrets
          projected:
            defaultMode: 0440
            sources:
              {{- with .Values.tls.secret }}
              - secret: {name: {{ quote . }}, items: [{key: tls.crt, path: tls.crt}, {key: tls.key, path: tls.key}]}
              {{- end }}
              {{- range $key, $from := .Values.secretFiles }}
              - secret: {name: {{ quote $from.secret }}, items: [{key: {{ quote $from.key }}, path: {{ quote $key }}}]}
              {{- end }}
        {{- end }}
        {{- with .Values.volumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources: {requests: {storage: {{ .Values.storage.size }}}}
