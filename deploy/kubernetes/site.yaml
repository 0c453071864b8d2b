# The site "munich" with three nodes. Generated from chart/ by ./generate: do not edit. See README.md.
---
# Evictions take one node at a time: the others take over its calls. A pod that is not ready can always be evicted.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: "munich"
  labels:
    app.kubernetes.io/name: conclave
    app.kubernetes.io/instance: "munich"
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: conclave
      app.kubernetes.io/instance: "munich"
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: "munich"
  labels:
    app.kubernetes.io/name: conclave
    app.kubernetes.io/instance: "munich"
data:
  founders: "munich-0,munich-1,munich-2"
  join: "munich-0.munich:7940,munich-1.munich:7940,munich-2.munich:7940"
---
# DNS names for the nodes, also before they are ready: they found the site together.
apiVersion: v1
kind: Service
metadata:
  name: "munich"
  labels:
    app.kubernetes.io/name: conclave
    app.kubernetes.io/instance: "munich"
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: conclave
    app.kubernetes.io/instance: "munich"
  ports:
    - {name: api, port: 8080}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: "munich"
  labels:
    app.kubernetes.io/name: conclave
    app.kubernetes.io/instance: "munich"
  annotations:
    checksum/values: "a03fc79a0c440c1e02839e54606dc72fac7f8d713e20f1d890a421983e658b04"
spec:
  serviceName: "munich"
  replicas: 3
  # All start at once, since they wait for one another. An upgrade goes one by one.
  podManagementPolicy: Parallel
  minReadySeconds: 15
  selector:
    matchLabels:
      app.kubernetes.io/name: conclave
      app.kubernetes.io/instance: "munich"
  template:
    metadata:
      labels:
        app.kubernetes.io/name: conclave
        app.kubernetes.io/instance: "munich"
      annotations:
        # The settings are part of the pod, so that an old pod keeps its own during an upgrade. Keys: docs/operator/configuration.md
        conclave/node.yaml: |
          site: "munich"
          cluster-dir: /var/lib/conclave/cluster
          rtp: "20000-29999"
          log-json: "true"
        kubectl.kubernetes.io/default-container: node
        prometheus.io/scrape: "true"
        prometheus.io/port: "8080"
    spec:
      # Addresses are written into SIP and SDP, so a node has those of its machine.
      # The namespace needs the Pod Security level privileged for this.
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      automountServiceAccountToken: false
      enableServiceLinks: false # a service named conclave-... would set variables that the node reads as settings
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: conclave}
      # A node that is told to stop gives its conferences and calls to the others first.
      terminationGracePeriodSeconds: 90
      securityContext:
        runAsNonRoot: true
        runAsUser: 7940
        runAsGroup: 7940
        fsGroup: 7940
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        # Certificates are taken from the secret at each start. The shared keys are taken once:
        # "conclave cluster rotate-key" changes them in the volume.
        - name: certificates
          image: "conclave:codecs"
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
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/conclave}
            - {name: cluster, mountPath: /secret, readOnly: true}
      containers:
        - name: node
          image: "conclave:codecs"
          args: [run, --config, /etc/conclave/node.yaml]
          env:
            - {name: ADDRESS, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: CONCLAVE_NODE, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: CONCLAVE_FOUNDERS, valueFrom: {configMapKeyRef: {name: "munich", key: founders}}}
            - {name: CONCLAVE_JOIN, valueFrom: {configMapKeyRef: {name: "munich", key: join}}}
            - name: CONCLAVE_STORE
              valueFrom: {secretKeyRef: {name: "conclave-store", key: "url"}}
            - {name: CONCLAVE_SIP, value: "$(ADDRESS):5060"}
            - {name: CONCLAVE_HTTP, value: "$(ADDRESS):8080"}
            - {name: CONCLAVE_CLUSTER, value: "$(ADDRESS):7940"}
            - {name: CONCLAVE_API, value: "http://$(ADDRESS):8080"} # for kubectl exec
          ports: # of the machine, and so are those of rtp
            - {name: sip, containerPort: 5060, protocol: UDP}
            - {name: sip-tcp, containerPort: 5060, protocol: TCP}
            - {name: api, containerPort: 8080} # also the WebSocket of browsers
            - {name: rpc, containerPort: 7940}
            - {name: raft, containerPort: 7941}
            - {name: gossip, containerPort: 7942, protocol: UDP}
            - {name: gossip-sites, containerPort: 7943, protocol: UDP}
          # /healthz is 200 while a node migrates the database, drains, or has lost the database: none is a reason to kill it.
          startupProbe:
            httpGet: {path: /healthz, port: api}
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /healthz, port: api}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # A drain outlives a restart. If it counted here, the upgrade of a drained site would stop after one pod.
          readinessProbe:
            httpGet: {path: "/readyz?ignore=drain", port: api}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          resources:
            limits:
              memory: 4Gi
            requests:
              cpu: "2"
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/conclave}
            - {name: config, mountPath: /etc/conclave, readOnly: true}
      volumes:
        - name: config
          downwardAPI:
            items: [{path: node.yaml, fieldRef: {fieldPath: "metadata.annotations['conclave/node.yaml']"}}]
        - name: cluster
          secret: {secretName: "munich-cluster", defaultMode: 0440}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 50Gi}}
