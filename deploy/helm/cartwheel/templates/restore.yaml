{{- with include "cartwheel.restoreJob" . }}
{{- $gateway := print (include "cartwheel.name" $) "-gateway" -}}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ . }}
  {{- include "cartwheel.labels" (list $ "cartwheel-restore") | nindent 2 }}
spec:
  backoffLimit: 6
  template:
    metadata:
      labels:
        {{- include "cartwheel.selector" (list $ "cartwheel-restore") | nindent 8 }}
    spec:
      {{- include "cartwheel.restorePod" $ | nindent 6 }}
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
