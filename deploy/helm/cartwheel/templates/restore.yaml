{{- with include "cartwheel.restoreJob" . }}
{{- $name := include "cartwheel.name" $ }}
{{- $gateway := print $name "-gateway" -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ . }}
  {{- include "cartwheel.labels" (list $ "cartwheel-restore") | nindent 2 }}
spec:
  backoffLimit: 6
  template:
    {{- include "cartwheel.restorePod" $ | nindent 4 }}
---
# The Job marks the claims that it has filled.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "cartwheel.metadata" (list $ "cartwheel-restore" "-restore") | nindent 2 }}
rules:
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    resourceNames: {{ include "cartwheel.markedClaims" $ }}
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "cartwheel.metadata" (list $ "cartwheel-restore" "-restore") | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-restore}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}-backup}
{{- if $.Values.gateway.enabled }}
---
# The gateways read the Job's status before they start.
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "cartwheel.metadata" (list $ "cartwheel-gateway" "-gateway") | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "cartwheel.metadata" (list $ "cartwheel-gateway" "-gateway") | nindent 2 }}
rules:
  - {apiGroups: [batch], resources: [jobs], resourceNames: [{{ . }}], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "cartwheel.metadata" (list $ "cartwheel-gateway" "-gateway") | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $gateway }}}
subjects:
  - {kind: ServiceAccount, name: {{ $gateway }}}
{{- end }}
{{- end }}
