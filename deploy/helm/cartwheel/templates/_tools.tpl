{{/* The fields of a pod that makes or restores a backup. It gets the CA's certificate, but no key. */}}
{{- define "cartwheel.toolPod" -}}
restartPolicy: Never
serviceAccountName: {{ include "cartwheel.name" . }}-backup
# The job needs no Kubernetes API; the token for a cloud role is mounted separately.
automountServiceAccountToken: false
{{ include "cartwheel.pod" (list . (omit .Values "priorityClassName")) }}
volumes:
  - name: tmp
    emptyDir: {}
  {{- with include "cartwheel.tlsSecret" . }}
  - name: tls
    secret:
      secretName: {{ quote . }}
      items: [{key: ca.crt, path: ca.crt}]
  {{- end }}
  {{- with .Values.backup.existingClaim }}
  - name: backups
    persistentVolumeClaim: {claimName: {{ quote . }}}
  {{- end }}
{{- end }}

{{- define "cartwheel.toolContainer" -}}
{{ include "cartwheel.container" . }}
{{- with .Values.backup.existingSecret }}
envFrom:
  - secretRef: {name: {{ quote . }}}
{{- end }}
resources:
  {{- toYaml .Values.backup.resources | nindent 2 }}
volumeMounts:
  {{- include "cartwheel.mounts" . | nindent 2 }}
  {{- if .Values.backup.existingClaim }}
  - {name: backups, mountPath: /backups}
  {{- end }}
{{- end }}

{{/* The options with which cartwheel reaches the members, as items of a list. */}}
{{- define "cartwheel.toolOptions" -}}
--host, {{ include "cartwheel.membersHost" . }}{{ if include "cartwheel.tlsSecret" . }}, --cacert, /etc/cartwheel-tls/ca.crt{{ end }}
{{- end }}

{{- define "cartwheel.redisCli" -}}
timeout 20 redis-cli -e -h {{ include "cartwheel.membersHost" . }}{{ if include "cartwheel.tlsSecret" . }} --tls --cacert /etc/cartwheel-tls/ca.crt{{ end }}
{{- end }}

{{/*
The name of the Job that restores the backup; empty if none is wanted, or if an upgrade finds that it has done its work.
A Job is immutable, so the name changes with its pod, and after a failure.
*/}}
{{- define "cartwheel.restoreJob" -}}
{{- if .Values.restore.from }}
  {{- $isDue := include "cartwheel.installs" . }}
  {{- $identity := include "cartwheel.restorePod" . }}
  {{- $last := get (include "cartwheel.recorded" . | fromJson) "restore-job" }}
  {{- if and $last (not $isDue) }}
    {{- $job := lookup "batch/v1" "Job" .Release.Namespace $last }}
    {{- if not $job }}
      {{- fail (printf "the Job %s is gone, so the chart cannot tell whether the restore is complete; if it is, remove restore.from, and otherwise uninstall the release, delete its claims, and install it again" $last) }}
    {{- end }}
    {{- $isDue = not (dig "status" "succeeded" 0 $job) }}
    {{- range dig "status" "conditions" list $job }}
      {{- if eq .type "Failed" }}{{ $identity = print $identity $last }}{{ end }}
    {{- end }}
  {{- end }}
  {{- if $isDue }}{{ include "cartwheel.name" . }}-restore-{{ sha256sum $identity | trunc 6 }}{{ end }}
{{- end }}
{{- end }}

{{- define "cartwheel.restorePod" -}}
{{- $restore := .Values.restore -}}
{{ include "cartwheel.toolPod" . }}
initContainers:
  - name: await-members
    command:
      - sh
      - -c
      - until {{ include "cartwheel.redisCli" . }} DBSIZE; do sleep 2; done
    env:
      - name: REDISCLI_AUTH
        valueFrom:
          secretKeyRef: {{ include "cartwheel.passwordRef" . }}
    {{- include "cartwheel.toolContainer" . | nindent 4 }}
containers:
  # Without --replace, the command refuses a cluster that has keys.
  - name: restore
    args: [restore, {{ include "cartwheel.literal" ($restore.from | default "") }},
      {{- with $restore.id }} {{ quote . }},{{ end }}
      {{- with $restore.cluster }} {{ include "cartwheel.literal" (print "--cluster=" .) }},{{ end }}
      {{- range $restore.skip }} --skip, {{ . }},{{ end }} --resume, --user, default, {{ include "cartwheel.toolOptions" . }}]
    env:
      - name: REDISCLI_AUTH
        valueFrom:
          secretKeyRef: {{ include "cartwheel.passwordRef" . }}
    {{- include "cartwheel.toolContainer" . | nindent 4 }}
{{- end }}
