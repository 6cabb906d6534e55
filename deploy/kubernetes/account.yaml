# Generated from the Helm chart by deploy/bin/manifests.
# The members' preStop hook reads how many pods are wanted, to tell a restart from a scale-down.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: cartwheel
  labels:
    app.kubernetes.io/name: cartwheel
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: cartwheel
  labels:
    app.kubernetes.io/name: cartwheel
rules:
  - {apiGroups: [apps], resources: [statefulsets/scale], resourceNames: [cartwheel], verbs: [get]}
  # In a Role, this covers only the own namespace, whose deletion stops all members.
  - {apiGroups: [""], resources: [namespaces], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: cartwheel
  labels:
    app.kubernetes.io/name: cartwheel
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: cartwheel}
subjects:
  - {kind: ServiceAccount, name: cartwheel}
