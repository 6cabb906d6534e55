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
          labels:
            # Not the nodes' label, by which the Services and the disruption budget select.
            {{- include "cartwheel.selector" (list . "cartwheel-backup") | nindent 12 }}
        spec:
          {{- include "cartwheel.toolPod" . | nindent 10 }}
          # So the prune runs only after a complete backup.
          initContainers:
            {{- if $backup.createUser }}
            # Before each backup, because a restore can bring back a user of this name with another password.
            - name: user
              command:
                - sh
                - -c
                - >-
                  printf '>%s' "$BACKUP_PASSWORD" | {{ include "cartwheel.redisCli" . }} -x
                  ACL SETUSER cartwheel-backup reset on +snapshot '+ring|nodes' +info +ping '%R~*'
              env:
                - name: REDISCLI_AUTH
                  valueFrom:
                    secretKeyRef: {{ include "cartwheel.passwordRef" . }}
                - name: BACKUP_PASSWORD
                  valueFrom:
                    secretKeyRef: {name: {{ $name }}-backup-user, key: password}
              {{- include "cartwheel.toolContainer" . | nindent 14 }}
            {{- end }}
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
