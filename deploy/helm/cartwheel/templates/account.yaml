{{- $name := include "cartwheel.name" . -}}
# The members' preStop hook reads how many pods are wanted, to tell a restart from a scale-down.
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "cartwheel.metadata" (list . "cartwheel" "") | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "cartwheel.metadata" (list . "cartwheel" "") | nindent 2 }}
rules:
  - {apiGroups: [apps], resources: [statefulsets/scale], resourceNames: [{{ $name }}], verbs: [get]}
  # In a Role, this covers only the own namespace, whose deletion stops all members.
  - {apiGroups: [""], resources: [namespaces], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "cartwheel.metadata" (list . "cartwheel" "") | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}}
