{{/* The name of the members' objects, and the prefix of all others. */}}
{{- define "cartwheel.name" -}}
{{ contains "cartwheel" .Release.Name | ternary .Release.Name (print .Release.Name "-cartwheel") }}
{{- end }}

{{/* Takes the root and a part's name. Selectors are immutable, so these labels must never change. */}}
{{- define "cartwheel.selector" -}}
app.kubernetes.io/name: {{ index . 1 }}
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
{{- end }}

{{/* An object's namespace and labels. Takes the root and a part's name. */}}
{{- define "cartwheel.labels" -}}
namespace: {{ (first .).Release.Namespace | quote }}
labels:
  {{- include "cartwheel.selector" . | nindent 2 }}
  app.kubernetes.io/managed-by: {{ (first .).Release.Service }}
{{- end }}

{{/* Takes the root, a part's name, and the suffix of the object's name. */}}
{{- define "cartwheel.metadata" -}}
name: {{ include "cartwheel.name" (first .) }}{{ index . 2 }}
{{ include "cartwheel.labels" . }}
{{- end }}

{{/* Selects the pods of members and gateways. */}}
{{- define "cartwheel.nodesSelector" -}}
matchLabels:
  app.kubernetes.io/instance: {{ .Release.Name | quote }}
matchExpressions:
  - {key: app.kubernetes.io/name, operator: In, values: [cartwheel, cartwheel-gateway]}
{{- end }}

{{- define "cartwheel.domain" -}}
{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The Service of the members, by the name that the certificate has. */}}
{{- define "cartwheel.membersHost" -}}
{{ include "cartwheel.name" . }}{{ if include "cartwheel.tlsSecret" . }}.{{ include "cartwheel.domain" . }}{{ end }}
{{- end }}

{{/* Empty without TLS. */}}
{{- define "cartwheel.tlsSecret" -}}
{{- if .Values.tls.issuerRef }}{{ include "cartwheel.name" . }}-tls{{ else }}{{ .Values.tls.existingSecret }}{{ end }}
{{- end }}

{{/*
Whether the pods take a certificate for their links from the Secret NAME, if that has one. Only the Job that creates the
Secret puts one there, so an older release stays as it is, and no render makes a second CA. Empty if not.
*/}}
{{- define "cartwheel.generatesTls" -}}
{{- $own := print .Values.config .Values.gateway.config (toJson .Values.extraEnv) (toJson .Values.gateway.extraEnv) }}
{{- if and .Values.auth.generate (not (include "cartwheel.tlsSecret" .)) (not (regexMatch "(?i)tls[-_]cert[-_]file" $own)) }}yes{{ end }}
{{- end }}

{{/* Whether the Secret NAME has that certificate, or is about to get it. Empty if not. */}}
{{- define "cartwheel.hasGeneratedTls" -}}
{{- with lookup "v1" "Secret" .Release.Namespace (include "cartwheel.name" .) }}
  {{- if hasKey (.data | default dict) "tls-cluster" }}yes{{ end }}
{{- else }}
  {{- if and (include "cartwheel.installs" .) (include "cartwheel.generatesTls" .) }}yes{{ end }}
{{- end }}
{{- end }}

{{- define "cartwheel.passwordRef" -}}
{{- if .Values.auth.existingSecret -}}
{name: {{ .Values.auth.existingSecret | quote }}, key: {{ .Values.auth.passwordKey | quote }}}
{{- else -}}
{name: {{ include "cartwheel.name" . }}, key: password}
{{- end }}
{{- end }}

{{- define "cartwheel.metricsPasswordRef" -}}
{{- with .Values.metrics.existingSecret -}}
{name: {{ quote . }}, key: password}
{{- else -}}
{{ include "cartwheel.passwordRef" . }}
{{- end }}
{{- end }}

{{/* Whether applications can fall back to another machine's gateway. Empty if not. */}}
{{- define "cartwheel.hasFallback" -}}
{{- if and .Values.gateway.fallback (semverCompare ">=1.34.0-0" .Capabilities.KubeVersion.Version) }}yes{{ end }}
{{- end }}

{{/* A user's text as an argument or a variable, in which Kubernetes would otherwise expand $(NAME). */}}
{{- define "cartwheel.literal" -}}
{{ replace "$" "$$" . | toJson }}
{{- end }}
