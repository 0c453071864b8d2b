# One release is one site. Its nodes are SITE-0, SITE-1 and so on.
site: "" # empty: the name of the release
nodes: 3 # each needs a machine of its own

image: conclave:codecs # needs sh and tar: deploy/docker/build codecs
imagePullSecrets: [] # [{name: registry}]

# HOST:PORT of nodes of other sites. Nodes also find one another through the database.
join: []

# The secret with the database's URL.
store: {secret: conclave-store, key: url}
# The secret with an archive NODE.tar of each node's certificates. Empty: SITE-cluster.
clusterSecret: ""

# Ports of the machines.
ports:
  sip: 5060 # UDP and TCP; other nodes speak TLS here
  sipTLS: 5061 # used if there is a certificate: tls.secret, or sip-tls-cert in secretFiles
  http: 8080 # API, portal, and the WebSocket of browsers
  monitoring: 0 # health and metrics. 0: at the port http, or at 8081 if that has TLS
  cluster: 7940 # the first of four
  rtp: 20000-29999 # eight are enough with hostSettings: docs/concepts/ports.md#rtp-ports

# Free addresses of the machines' network, one for each node in order: docs/operator/service-addresses.md.
# Without them, a phone on UDP behind a NAT loses its call when its pod stops.
serviceAddresses: [] # [192.0.2.20, 192.0.2.21, 192.0.2.22]

# HTTPS, secure WebSocket and SIP over TLS. Nodes take a renewed certificate while they run.
tls:
  secret: "" # of the type kubernetes.io/tls
  hostname: "" # a name in the certificate that leads to the nodes, for commands run by kubectl exec

# Any other keys of docs/operator/configuration.md, such as {max-calls: 500, country: DE}.
# Behind an ingress controller, set trusted-proxies: docs/operator/proxy.md.
settings:
  log-json: true

# Keys that name a file, with the secret that holds it:
#   mail-password-file: {secret: mail, key: password}
secretFiles: {}

# More for the node's container, in Kubernetes' own form.
env: []
volumes: []
volumeMounts: []

# Kernel settings of the machine, which pods on its network cannot set by securityContext.sysctls.
# If enabled, a privileged init container writes them. Otherwise set them on the machines.
hostSettings:
  enabled: false
  sysctls:
    net.core.rmem_max: 4194304
    net.core.wmem_max: 4194304

podSecurity:
  check: true # refuse a namespace whose Pod Security level forbids the pods; needs the right to read it

# An upgrade is refused if it would leave two nodes down. The check needs the right to read pods.
skipUpgradeCheck: false

# For the Prometheus Operator. Without it, pods have prometheus.io annotations.
podMonitor:
  enabled: false
  interval: 15s
  labels: {} # that your Prometheus selects monitors by

# No CPU limit: a throttled node has gaps in its audio. It refuses callers before its audio suffers.
resources:
  requests: {cpu: "2", memory: 1Gi}
  limits: {memory: 4Gi}

# The journal, the Raft log, the replica of the database, recordings and the copies of other nodes' recordings.
storage:
  size: 50Gi
  className: "" # empty: the default

podLabels: {}
podAnnotations: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
serviceAccountName: ""
