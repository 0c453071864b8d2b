# A site of three nodes, "munich". README.md beside this file tells what it needs and how to make
# another of it.
apiVersion: v1
kind: ConfigMap
metadata:
  name: munich
  labels: {app.kubernetes.io/name: conclave, app.kubernetes.io/instance: munich}
data: # keys of docs/configuration.md
  CONCLAVE_SITE: munich
  CONCLAVE_FOUNDERS: munich-0,munich-1,munich-2
  # Any nodes of any sites; one that answers is enough.
  CONCLAVE_JOIN: munich-0.munich:7940,munich-1.munich:7940
  CONCLAVE_LOG_JSON: "true"
  # Eight ports for audio instead of 20000-29999. docs/operations.md says which callers need more.
  # CONCLAVE_RTP: 20000-20007
---
# Names for the nodes, also for those that are not ready yet: they begin the site together.
apiVersion: v1
kind: Service
metadata:
  name: munich
  labels: {app.kubernetes.io/name: conclave, app.kubernetes.io/instance: munich}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: conclave, app.kubernetes.io/instance: munich}
  ports:
    - {name: api, port: 8080}
---
# One node at a time is taken away by drains of machines: the other two go on with its calls.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: munich
  labels: {app.kubernetes.io/name: conclave, app.kubernetes.io/instance: munich}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: conclave, app.kubernetes.io/instance: munich}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: munich
  labels: {app.kubernetes.io/name: conclave, app.kubernetes.io/instance: munich}
spec:
  serviceName: munich
  replicas: 3
  # All start at once, since they wait for one another; an upgrade goes one by one, and waits
  # until each has been ready for a while.
  podManagementPolicy: Parallel
  minReadySeconds: 15
  selector:
    matchLabels: {app.kubernetes.io/name: conclave, app.kubernetes.io/instance: munich}
  template:
    metadata:
      labels: {app.kubernetes.io/name: conclave, app.kubernetes.io/instance: munich}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "8080"}
    spec:
      # Addresses are written into SIP and SDP: a node has those of its machine.
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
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
          image: conclave:codecs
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
          securityContext: &locked
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/conclave}
            - {name: cluster, mountPath: /secret, readOnly: true}
      containers:
        - name: node
          image: conclave:codecs
          envFrom:
            - configMapRef: {name: munich}
          env:
            - {name: ADDRESS, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: CONCLAVE_NODE, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: CONCLAVE_STORE, valueFrom: {secretKeyRef: {name: conclave-store, key: url}}}
            - {name: CONCLAVE_SIP, value: "$(ADDRESS):5060"}
            - {name: CONCLAVE_HTTP, value: "$(ADDRESS):8080"}
            - {name: CONCLAVE_API, value: "http://$(ADDRESS):8080"} # for kubectl exec
            - {name: CONCLAVE_CLUSTER_DIR, value: /var/lib/conclave/cluster}
          ports: # those of the machine: two nodes never share one
            - {name: sip, containerPort: 5060, hostPort: 5060, protocol: UDP}
            - {name: sip-tcp, containerPort: 5060, hostPort: 5060, protocol: TCP}
            - {name: api, containerPort: 8080, hostPort: 8080}
            - {name: rpc, containerPort: 7940, hostPort: 7940}
            - {name: raft, containerPort: 7941, hostPort: 7941}
            - {name: gossip, containerPort: 7942, hostPort: 7942, protocol: UDP}
            - {name: gossip-sites, containerPort: 7943, hostPort: 7943, protocol: UDP}
          # Ready: callers can call. Alive: no part of it stands still; a node that drains or has lost
          # its database is not to be killed.
          startupProbe:
            httpGet: {path: /readyz, port: api}
            periodSeconds: 2
            failureThreshold: 60
          readinessProbe:
            httpGet: {path: /readyz, port: api}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          livenessProbe:
            httpGet: {path: /healthz, port: api}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            # No limit for processors: a node that is stopped at its limit has gaps in its audio.
            # It refuses callers before its audio suffers.
            requests: {cpu: "2", memory: 1Gi}
            limits: {memory: 4Gi}
          securityContext: *locked
          volumeMounts:
            - {name: data, mountPath: /var/lib/conclave}
      volumes:
        - name: cluster
          secret: {secretName: munich-cluster, defaultMode: 0440}
  # The journal, the site's log, the copy of the database, recordings.
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 50Gi}}
