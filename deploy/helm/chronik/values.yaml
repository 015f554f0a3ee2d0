# Nodes of the cluster: three bear the loss of one, five of two.
replicas: 3
# To lower replicas, list the ids that fall away. The upgrade first moves their partitions to the other nodes.
removedNodes: []
# An upgrade waits until the cluster can spare a node. Set this for an upgrade that repairs the cluster.
skipUpgradeCheck: false

image:
  # Build it with deploy/Dockerfile.
  repository: chronik
  # Default: the appVersion of the chart. Write a tag such as "1.10" in quotes.
  tag: ""
  # Default: IfNotPresent, but Never for the repository "chronik", which is not our name on Docker Hub.
  pullPolicy: ""
  pullSecrets: []

# Any setting of docs/configuration.md. The default of min.insync.replicas is 2.
settings: {}

# More variables for the nodes, as in a pod: for settings from secrets, such as the keys of an object store.
env: []
envFrom: []

# More files for the nodes, as in a pod: for example credentials of links, or trust stores.
extraVolumes: []
extraVolumeMounts: []

# User and group of the pods; 1000 is the image's user. auto leaves them to the platform, as OpenShift requires.
userId: 1000

serviceAccount:
  create: true
  # Default: the name of the release.
  name: ""
  # For example the role for an object store: eks.amazonaws.com/role-arn.
  annotations: {}

security:
  # Clients encrypt and log in, nodes encrypt among each other, and ACLs decide what users may do.
  enabled: true
  # A secret with the files of `chronik secure`: server.pem, authority.pem and admin.properties. Default: the chart creates it at the first
  # installation, and keeps it. That needs access to the cluster, which helm template and Argo CD do not have.
  secret: ""
  # A secret with a password for each user, by name. Each installation and upgrade sets them.
  users: ""
  # The certificate comes from cert-manager if issuerRef or secret is set.
  certManager:
    # The chart requests a certificate from this issuer: { name: internal, kind: ClusterIssuer }.
    issuerRef: {}
    # The secret with tls.crt, tls.key and ca.crt, if you request the certificate yourself.
    secret: ""
    # The whole subject of that certificate. Everyone who gets this name from the issuer counts as a node.
    commonName: chronik-node
    # A secret with the key `password`, for the user admin. The password must not contain quotes or backslashes.
    adminSecret: ""

# Spreads the nodes over zones and sets broker.rack, so that each partition has its replicas in different zones.
zones:
  enabled: false
  label: topology.kubernetes.io/zone

# For clients outside of Kubernetes. Each node gets a service.
external:
  # The host:port at which clients reach each node, in the order of the pods. With NodePort, the port is the node port.
  addresses: []
  type: LoadBalancer
  # For each service; {host} stands for its host.
  annotations: {}

# Gives each node a service, whose address stays when its pod is replaced. Without it, nodes and clients wait for DNS caches after a
# restart. auto: unless the certificate is your own, which then needs the names <release>-<id>.<namespace>.svc.
nodeServices: auto

clusterDomain: cluster.local

persistence:
  size: 100Gi
  # Default: the class of the cluster. Choose local or block storage: every acknowledgement waits for a write.
  storageClass: ""
  # A second claim for the write-ahead log (wal.dir), such as 2Gi: see docs/kubernetes.md.
  wal:
    size: ""
    # Default: the class above.
    storageClass: ""

# Below a memory limit of 4Gi, the defaults of buffers, search, SQL and Iceberg tables shrink with it: see docs/sizing.md.
# Give a node at least 512Mi, and 1Gi with thousands of partitions.
resources:
  requests:
    cpu: "1"
    memory: 2Gi
  limits:
    memory: 4Gi

networkPolicy:
  enabled: true
  # Who reaches Kafka and the console. Default: the pods of this namespace.
  clients:
    - podSelector: {}
  # Who reads metrics.
  monitoring:
    - namespaceSelector: {}

# At least as long as controlled.shutdown.timeout.ms, in which a node hands over its partitions.
terminationGracePeriodSeconds: 60

nodeSelector: {}
tolerations: []
podAnnotations: {}
# For example, for a workload identity on AKS: azure.workload.identity/use: "true".
podLabels: {}
