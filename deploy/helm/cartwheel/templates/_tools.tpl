{{/* Takes the root and a part's name. */}}
{{- define "cartwheel.toolMetadata" -}}
labels:
  # Not the nodes' label, by which the Services and the disruption budget select.
  {{- include "cartwheel.selector" . | nindent 2 }}
  {{- include "cartwheel.extra" (list 2 (first .).Values.podLabels) }}
{{- with (first .).Values.backup.podAnnotations }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* The fields of a pod that makes or restores a backup. It gets the CA's certificate, but no key. */}}
{{- define "cartwheel.toolPod" -}}
restartPolicy: Never
serviceAccountName: {{ include "cartwheel.name" . }}-backup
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
  {{- include "cartwheel.extra" (list 2 .Values.backup.extraVolumes) }}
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
  {{- include "cartwheel.extra" (list 2 .Values.backup.extraVolumeMounts) }}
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

{{/* The claims of the founding members, as a JSON list. A restore marks them, so that the mark lasts as long as the data. */}}
{{- define "cartwheel.markedClaims" -}}
{{- $claims := list }}
{{- range until 3 }}{{ $claims = append $claims (printf "data-%s-%d" (include "cartwheel.name" $) .) }}{{ end }}
{{- toJson $claims }}
{{- end }}

{{/* "helm rollback" creates the Job of an earlier revision again, so only the Job itself can find that it has run. */}}
{{- define "cartwheel.restoreScript" -}}
{{ include "cartwheel.apiFunction" . }}
claims="{{ include "cartwheel.markedClaims" . | fromJsonArray | join " " }}"
ask() { # claim, options of curl. Succeeds if the claim exists, and repeats until Kubernetes says so or not.
  url=/api/v1/namespaces/{{ .Release.Namespace }}/persistentvolumeclaims/$1
  shift
  while :; do
    status=`api "$url" -o /tmp/claim -w '%{http_code}' "$@"`
    case $status in 200) return 0 ;; 404) return 1 ;; esac
    echo "Kubernetes answers $status for $url"
    sleep 3
  done
}
for claim in $claims; do
  if ask $claim && grep -q '"cartwheel.io/restored"' /tmp/claim; then
    echo "the volume $claim has been restored before, so the data stays as it is"
    exit 0
  fi
done
until {{ include "cartwheel.redisCli" . }} DBSIZE; do sleep 2; done
cartwheel "$@" || exit
for claim in $claims; do
  ask $claim -X PATCH -H 'Content-Type: application/merge-patch+json' \
    -d '{"metadata":{"annotations":{"cartwheel.io/restored":"true"}}}' || true
done
{{- end }}

{{- define "cartwheel.restorePod" -}}
{{- $restore := .Values.restore -}}
metadata:
  {{- include "cartwheel.toolMetadata" (list . "cartwheel-restore") | nindent 2 }}
spec:
  automountServiceAccountToken: true
  {{- include "cartwheel.toolPod" . | nindent 2 }}
  containers:
    - name: restore
      command:
        - sh
        - -c
        - |
          {{- include "cartwheel.restoreScript" . | nindent 10 }}
        - sh
      # Without --replace, the command refuses a cluster that has keys.
      args: [restore, {{ include "cartwheel.literal" ($restore.from | default "") }},
        {{- with $restore.id }} {{ quote . }},{{ end }}
        {{- with $restore.cluster }} {{ include "cartwheel.literal" (print "--cluster=" .) }},{{ end }}
        {{- range $restore.skip }} --skip, {{ . }},{{ end }} --resume, --user, default, {{ include "cartwheel.toolOptions" . }}]
      env:
        - name: REDISCLI_AUTH
          valueFrom:
            secretKeyRef: {{ include "cartwheel.passwordRef" . }}
      {{- include "cartwheel.toolContainer" . | nindent 6 }}
{{- end }}
