# docs/run/kubernetes.md explains these values.

# The images are REGISTRY/tritontube/web:TAG, and likewise storage and etcd. Without a registry, nothing is pulled.
image:
  registry: ""
  tag: local
  pullSecrets: []

# The address of the site, such as https://videos.example.com.
publicUrl: ""
# The networks of the proxies that may name the client, such as that of your ingress controller. No viewer may be in them.
trustedProxies: []
# The first administrator, and a Secret with the key `password`.
admin:
  name: ""
  passwordSecret: ""
# Create the cluster secret, the token for the metrics and the certificates for etcd if they are missing. Tools that only render
# the chart cannot do that.
generateSecrets: true

# Variables for all TritonTube services, such as OTEL_EXPORTER_OTLP_ENDPOINT. A value is a text or {valueFrom: ...}.
env: {}
# Further volumes for web services and workers, such as a Secret with the password for mail.
extraVolumes: []
extraVolumeMounts: []

cluster:
  # Without a cluster, one pod does everything, with the settings under `web`.
  enabled: false
  # Lets storage nodes share a machine, and members of etcd, too. The loss of that machine may then lose data.
  shareMachines: false

# Keeps the videos in S3: s3://BUCKET/PREFIX, and a Secret with the AWS_* variables.
s3:
  url: ""
  secret: ""

# Each of the four components also takes env, nodeSelector, tolerations, priorityClassName and podAnnotations.
web:
  replicas: 2 # in a cluster
  # The time for load balancers to notice a stop, and then for requests to finish.
  stopDelaySeconds: 10
  stopTimeoutSeconds: 60
  volume: {size: 50Gi, storageClass: ""}
  resources:
    requests: {cpu: 500m, memory: 1Gi}
    limits: {memory: 3Gi}

# Only workers transcribe videos, so put TRITON_SPEECH_MODEL into their env.
worker:
  replicas: 1
  # Leaves the number of workers to your autoscaler.
  autoscaled: false
  resources:
    requests: {cpu: "1", memory: 1Gi}
    limits: {memory: 3Gi}

storage:
  # Before you lower this, remove the last nodes with `tritonctl node remove URL --apply`.
  replicas: 3
  # Leaves out the Job that checks this before each upgrade, like Helm's --no-hooks.
  skipCheck: false
  volume: {size: 100Gi, storageClass: ""}
  resources:
    requests: {cpu: 250m, memory: 256Mi}
    limits: {memory: 1Gi}

etcd:
  # With endpoints (HOST:PORT), the chart starts no etcd of its own.
  existing:
    endpoints: []
    # A Secret with ca.crt, and with tls.crt and tls.key if etcd demands a client certificate.
    tlsSecret: ""
    clientCertificate: true
    # A user of etcd, and a Secret with the key `password`.
    user: ""
    passwordSecret: ""
  volume: {size: 8Gi, storageClass: ""}
  resources:
    requests: {cpu: 250m, memory: 512Mi}
    limits: {memory: 2Gi}

service:
  type: ClusterIP
  # With the type LoadBalancer or NodePort, `Local` keeps the addresses of the viewers.
  externalTrafficPolicy: ""
  annotations: {}
# Serves the host of publicUrl.
ingress:
  enabled: false
  className: ""
  tlsSecret: ""
  annotations: {}
# Serves the host of publicUrl through the Gateway API.
httpRoute:
  enabled: false
  # Such as [{name: my-gateway, namespace: gateways, sectionName: https}].
  parentRefs: []
  # 0s means no limit. Set "" if your gateway does not support timeouts.
  requestTimeout: 0s
  annotations: {}
# Receives live streams on port 1935. `host` is the name under which encoders reach this Service.
rtmp:
  enabled: false
  host: ""
  type: LoadBalancer
  externalTrafficPolicy: ""
  annotations: {}
# For the Prometheus Operator. The pods also have the usual prometheus.io annotations.
podMonitor:
  enabled: false
  labels: {}
# The rules of deploy/alerts.yml, for the Prometheus Operator.
prometheusRule:
  enabled: false
  labels: {}

# An existing account, for example one with a role for S3. No pod uses the API of Kubernetes.
serviceAccountName: default
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  # Otherwise, each start would visit millions of files.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
