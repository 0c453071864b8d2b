# Every option of the chart, for ../../check and e2e/kubernetes.
nodes: 5
join: ["192.0.2.10:7940"]
imagePullSecrets: [{name: registry}]
ports: {http: 8443, rtp: 20000-20007}
serviceAddresses: [192.0.2.20, 192.0.2.21, 192.0.2.22, 192.0.2.23, "192.0.2.24,2001:db8::24"]
tls: {secret: conclave-tls, hostname: paris.conclave.example}
settings:
  max-calls: 500
  events-kept: 2000000
  mail-server: mail.example:465
  mail-user: conclave
  mail-from: Conclave <conferences@example.com>
  recording-bucket: https://s3.example/recordings
secretFiles:
  mail-password-file: {secret: mail, key: password}
  recording-bucket-key-file: {secret: bucket, key: key}
env:
  - {name: OTEL_EXPORTER_OTLP_HEADERS, valueFrom: {secretKeyRef: {name: traces, key: headers}}}
volumes: [{name: prompts, emptyDir: {}}]
volumeMounts: [{name: prompts, mountPath: /prompts}]
hostSettings: {enabled: true}
podMonitor: {enabled: true, labels: {release: prometheus}}
storage: {size: 100Gi, className: ssd}
podLabels: {team: voice}
podAnnotations: {example.com/owner: voice}
nodeSelector: {example.com/voice: "true"}
tolerations: [{key: voice, operator: Exists}]
serviceAccountName: default
