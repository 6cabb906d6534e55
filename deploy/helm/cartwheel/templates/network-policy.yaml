{{- $policy := .Values.networkPolicy }}
{{- if $policy.enabled -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "cartwheel.metadata" (list . "cartwheel" "") | nindent 2 }}
spec:
  podSelector:
    {{- include "cartwheel.nodesSelector" . | nindent 4 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 16379}, {port: 6379}, {port: 7379}, {port: 8379}]
      from:
        - podSelector:
            {{- include "cartwheel.nodesSelector" . | nindent 12 }}
    - ports: [{port: 6379}]
      from:
        {{- range list "cartwheel-backup" "cartwheel-restore" }}
        - podSelector:
            matchLabels:
              {{- include "cartwheel.selector" (list $ .) | nindent 14 }}
        {{- end }}
    {{- /* A rule with an empty "from" would admit everybody. */}}
    {{- with $policy.clients }}
    - ports: [{port: 6379}, {port: 7379}]
      from:
        {{- toYaml . | nindent 8 }}
    {{- end }}
    {{- with $policy.monitoring }}
    - ports: [{port: 8379}]
      from:
        {{- toYaml . | nindent 8 }}
    {{- end }}
{{- end }}
