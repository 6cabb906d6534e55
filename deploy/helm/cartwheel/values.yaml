# docs/operating/kubernetes.md explains the procedures. NAME is the release's name if that contains "cartwheel", and
# otherwise RELEASE-cartwheel.

image:
  # Required: where you have pushed the image.
  repository: ""
  # The chart's release if empty.
  tag: ""
  pullPolicy: ""
  # Names of Secrets.
  pullSecrets: []

# The number of members: 3 or more; 1 for development; 0 stops the cluster and keeps its data.
replicas: 3

# zones: members spread evenly over the zones, and never share a machine. machines: only the latter. none: for tests.
spread: zones

# The heap is half of the memory limit. Set no CPU limit, because throttling looks like a failed node.
resources:
  requests: {cpu: "2", memory: 4Gi}
  limits: {memory: 4Gi}

persistence:
  size: 50Gi
  # The default class if empty.
  storageClass: ""

# "everysec" is faster, but loses the last second's writes if several machines lose power at once. If empty, a new cluster
# has "always", and one from before 1.8.0 keeps "everysec".
fsync: ""

# The members' settings, in HOCON, without the surrounding "cartwheel { }". A change restarts the members one by one.
#   config: |
#     keyspaces."cache:" { consistency = eventual, max-size = 1GB }
config: ""
javaOptions: ""
# Further variables of the members, as in a container's "env".
extraEnv: []
# Further volumes of the members, and where their containers mount them, as in a pod.
extraVolumes: []
extraVolumeMounts: []
# During an update, a restarted member gets its hints for this long before the next one stops.
minReadySeconds: 30

# The chart adds kubernetes.io/os: linux, as it does for the gateways.
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}
# For the members and the Jobs.
podLabels: {}
clusterDomain: cluster.local

# Each replaces the chart's own in all pods. By default these meet the Pod Security Standard "restricted", as user and group
# 10001. OpenShift assigns the IDs itself, so there set:
#   podSecurityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
podSecurityContext: {}
containerSecurityContext: {}

auth:
  # A Secret with the clients' password, such as that of a Redis chart. If empty, the Secret NAME has it.
  existingSecret: ""
  passwordKey: password
  # Whether a Job creates the Secrets NAME and NAME-backup-user where they are missing. Neither is deleted with the release.
  # A new Secret NAME also gets the certificate with which the nodes encrypt their links.
  generate: true

service:
  # A second name for the applications' Service, such as RELEASE-redis-master.
  name: ""

gateway:
  # Without gateways, applications connect to the Service NAME.
  enabled: true
  # Whether applications use another machine's gateway while theirs has none. It needs Kubernetes 1.34.
  fallback: true
  # The heap is half of the memory limit. Set no CPU limit, because throttling could end the gateway's lease.
  resources:
    requests: {cpu: 250m, memory: 512Mi}
    limits: {memory: 512Mi}
  config: ""
  javaOptions: ""
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []
  # A cluster supports 100 gateways, so select machines if you have more.
  nodeSelector: {}
  tolerations:
    - operator: Exists
  # With this class, a full machine makes room for the gateway, and a shutdown stops it after the applications.
  priorityClassName: system-node-critical
  # Whether the chart makes a ResourceQuota for that class, which a namespace's admin may not. If null, it makes one on GKE,
  # which admits the class only with a quota, and keeps one that the release has.
  quota: null
  podAnnotations: {}
  podLabels: {}

# Either of the first two values takes the place of the generated certificate, and also turns TLS on for the members' ports
# and for HTTP.
tls:
  # A Secret with tls.crt, tls.key and ca.crt.
  existingSecret: ""
  # An issuer of cert-manager that provides ca.crt, such as {name: my-ca, kind: ClusterIssuer}.
  issuerRef: {}
  # Whether applications need TLS at the gateways.
  clients: false
  # Whether the links between nodes need TLS. A running cluster turns TLS on or off by way of false.
  peers: true

# These need the Prometheus Operator.
metrics:
  # A change restarts the pods one by one, because they get the password for scrapes.
  podMonitor: false
  # A Secret whose key "password" admits to /metrics alone. If empty, the clients' password does, also with "default" off.
  existingSecret: ""
  rules: false
  # The labels by which your Prometheus selects both.
  labels: {}

networkPolicy:
  enabled: false
  # Who may reach the ports for clients, as in a NetworkPolicy's "from". By default, the pods of this namespace.
  clients:
    - podSelector: {}
  # Who may reach the console and the metrics.
  monitoring: []

backup:
  # s3://BUCKET/PREFIX, or a directory below /backups. There are no backups if it is empty.
  place: ""
  # In UTC.
  schedule: "0 2 * * *"
  keep: 7
  # A Secret whose keys become variables, such as AWS_ACCESS_KEY_ID.
  existingSecret: ""
  # A PersistentVolumeClaim, which is mounted at /backups.
  existingClaim: ""
  # Whether the members have the user cartwheel-backup. If false, existingSecret must have CARTWHEEL_CLI_USER and REDISCLI_AUTH.
  createUser: true
  # For a cloud role in place of keys, such as eks.amazonaws.com/role-arn.
  serviceAccountAnnotations: {}
  podAnnotations: {}
  # For example for the private CA of an object store.
  extraVolumes: []
  extraVolumeMounts: []
  resources:
    requests: {cpu: 500m, memory: 512Mi}
    limits: {memory: 512Mi}

# Fills a new release from a backup before its gateways start. It uses the Secret, volumes, role and resources of "backup".
restore:
  # The backup's place.
  from: ""
  # The latest backup if empty.
  id: ""
  # Whose latest backup to take, if the place has several clusters.
  cluster: ""
  # What to leave out: keyspaces, functions, scripts, users.
  skip: []
