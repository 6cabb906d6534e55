{{- include "cartwheel.checkValues" . }}
{{- include "cartwheel.checkSettings" (list "config" .Values.config (include "cartwheel.memberEnv" .) .Values.extraEnv) }}
{{- include "cartwheel.checkSettings" (list "gateway.config" .Values.gateway.config (include "cartwheel.gatewayEnv" .) .Values.gateway.extraEnv) }}
{{- include "cartwheel.checkData" . }}
# The chart compares new values with these. The record outlives the release, as the volumes do.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "cartwheel.metadata" (list . "cartwheel" "-record") | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
data:
  {{- include "cartwheel.record" . | fromJson | toYaml | nindent 2 }}
  conflicts: {{ include "cartwheel.conflicts" . | quote }}
  recovery-points: {{ include "cartwheel.recoveryPoints" . | quote }}
  size: {{ .Values.persistence.size | quote }}
  {{- if .Values.restore.from }}
  restore-job: {{ include "cartwheel.restoreJob" . | quote }}
  {{- end }}
