{{- $name := include "cartwheel.name" . }}
{{- $backup := .Values.backup }}
{{- if or $backup.place .Values.restore.from -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "cartwheel.metadata" (list . "cartwheel-backup" "-backup") | nindent 2 }}
  {{- with $backup.serviceAccountAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
{{- if $backup.place }}
{{- $place := include "cartwheel.literal" $backup.place }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "cartwheel.metadata" (list . "cartwheel-backup" "-backup") | nindent 2 }}
spec:
  schedule: {{ quote $backup.schedule }}
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  {{- if eq (int .Values.replicas) 0 }}
  suspend: true
  {{- end }}
  jobTemplate:
    spec:
      backoffLimit: 3
      # A job that hangs must not keep out the next day's.
      activeDeadlineSeconds: 82800
      template:
        metadata:
          {{- include "cartwheel.toolMetadata" (list . "cartwheel-backup") | nindent 10 }}
        spec:
          # The job needs no Kubernetes API; the token for a cloud role is mounted separately.
          automountServiceAccountToken: false
          {{- include "cartwheel.toolPod" . | nindent 10 }}
          # So the prune runs only after a complete backup.
          initContainers:
            - name: create
              args: [backup, create, {{ $place }}, {{ include "cartwheel.toolOptions" . }}, --wait, "300"]
              {{- if $backup.createUser }}
              env:
                - {name: CARTWHEEL_CLI_USER, value: cartwheel-backup}
                - name: REDISCLI_AUTH
                  valueFrom:
                    secretKeyRef: {name: {{ $name }}-backup-user, key: password}
              {{- end }}
              {{- include "cartwheel.toolContainer" . | nindent 14 }}
          containers:
            - name: prune
              args: [backup, prune, {{ $place }}, --keep, {{ int $backup.keep | quote }}]
              {{- include "cartwheel.toolContainer" . | nindent 14 }}
{{- end }}
