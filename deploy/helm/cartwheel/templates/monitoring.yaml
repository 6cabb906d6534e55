{{- $name := include "cartwheel.name" . }}
{{- $metrics := .Values.metrics }}
{{- if $metrics.podMonitor -}}
# A PodMonitor takes even the user's name only from a Secret.
apiVersion: v1
kind: Secret
metadata:
  {{- include "cartwheel.metadata" (list . "cartwheel" "-metrics") | nindent 2 }}
data:
  username: {{ b64enc "default" }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- include "cartwheel.metadata" (list . "cartwheel" "") | nindent 2 }}
    {{- with $metrics.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    {{- include "cartwheel.nodesSelector" . | nindent 4 }}
  podMetricsEndpoints:
    - port: http
      basicAuth:
        username: {name: {{ $name }}-metrics, key: username}
        password: {{ include "cartwheel.metricsPasswordRef" . }}
      {{- with include "cartwheel.tlsSecret" . }}
      scheme: https
      tlsConfig:
        ca:
          secret: {name: {{ quote . }}, key: ca.crt}
        # Prometheus connects to addresses, so it is told a name that the certificate's wildcard covers.
        serverName: metrics.{{ $name }}-nodes.{{ include "cartwheel.domain" $ }}
      {{- end }}
      relabelings:
        # The alert rules and the dashboard expect this job.
        - {action: replace, targetLabel: job, replacement: cartwheel}
        # Tells the releases of a namespace apart.
        - {action: replace, targetLabel: ring, replacement: {{ $name }}}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- end }}
{{- if $metrics.rules }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "cartwheel.metadata" (list . "cartwheel" "") | nindent 2 }}
    {{- with $metrics.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- .Files.Get "files/alerts.yml" | nindent 2 }}
{{- end }}
