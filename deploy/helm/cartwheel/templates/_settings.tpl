{{/*
The members' settings that hold unless "config" has others. A new cluster has most of them by default, but one from before
1.8.0 has not, and "helm template" cannot tell the two apart. Only eventual keys would take that one's "conflicts".
*/}}
{{- define "cartwheel.recommended" -}}
keyspaces.default.consistency: transactional
resp.pubsub-scope: cluster
resp.client-list-scope: cluster
{{- $conflicts := include "cartwheel.conflicts" . }}
{{- if or (eq $conflicts "newest") (regexMatch "(?i)eventual" (print .Values.config (toJson .Values.extraEnv))) }}
keyspaces.default.conflicts: {{ $conflicts }}
{{- end }}
{{- with .Values.fsync }}
keyspaces.default.fsync: {{ . }}
{{- end }}
{{- end }}

{{/* A release from before 1.8.0 has "newest". The record keeps the choice. */}}
{{- define "cartwheel.conflicts" -}}
{{- $recorded := include "cartwheel.recorded" . | fromJson }}
{{- get $recorded "conflicts" | default (and (include "cartwheel.installs" .) (not $recorded) | empty | ternary "newest" "tokens") }}
{{- end }}

{{/* Recovery points keep deleted data readable, so only a new cluster gets them unasked. The record keeps the choice. */}}
{{- define "cartwheel.recoveryPoints" -}}
{{- $recorded := include "cartwheel.recorded" . | fromJson }}
{{- $isNew := and (include "cartwheel.installs" .) (not $recorded) }}
{{- range $path, $value := include "cartwheel.settings" .Values.config | fromJson }}
  {{- if and (hasSuffix ".engine" $path) (ne $value "rocksdb") }}{{ $isNew = false }}{{ end }}
{{- end }}
{{- get $recorded "recovery-points" | default (empty $isNew | ternary "no" "yes") }}
{{- end }}

{{/* The variable that sets a setting. */}}
{{- define "cartwheel.variable" -}}
CARTWHEEL_{{ regexReplaceAll "[.-]" . "_" | upper }}
{{- end }}

{{/*
Takes HOCON, and gives a JSON object with the first word of each value by its path. That is enough to guard the settings
on which the data depends; the node itself checks the rest.
*/}}
{{- define "cartwheel.settings" -}}
{{- $string := `"""(?s:.*?)"""|"(?:[^"\\\n]|\\.)*"` }}
{{- $comment := `(?:#|//).*` }}
{{- $word := printf `(?:%s|\$\{[^}]*\}|[^\s"#{}\[\]=:,/]|/[^\s"#{}\[\]=:,/])+` $string }}
{{- $settings := dict }}
{{- $parents := list }}
{{- $key := "" }}
{{- $lists := 0 }}
{{- $isInValue := false }}
{{- range regexFindAll (printf `%s|%s|[{}\[\],\n]` $comment $word) (default "" .) -1 }}
  {{- if or (hasPrefix "#" .) (hasPrefix "//" .) }}
  {{- else if eq . "]" }}
    {{- $lists = sub $lists 1 }}
  {{- else if $lists }}
  {{- else if eq . "{" }}
    {{- $parents = append $parents $key }}
    {{- $key = "" }}
  {{- else if eq . "}" }}
    {{- if not $parents }}{{ fail "a config has a } without its {" }}{{ end }}
    {{- $parents = initial $parents }}
    {{- $isInValue = false }}
  {{- else if or (eq . ",") (eq . "\n") }}
    {{- $isInValue = false }}
  {{- else if $isInValue }}
  {{- else if $key }}
    {{- $_ := set $settings (append $parents $key | join ".") (trimAll "\"" .) }}
    {{- $lists = eq . "[" | ternary 1 0 }}
    {{- $key = "" }}
    {{- $isInValue = true }}
  {{- else }}
    {{- $key = replace "\"" "" . }}
  {{- end }}
{{- end }}
{{- if $parents }}{{ fail "a config has a { without its }" }}{{ end }}
{{- toJson $settings }}
{{- end }}

{{/* What the volumes and the running pods depend on, as JSON. The ConfigMap NAME-record keeps it for the next upgrade. */}}
{{- define "cartwheel.record" -}}
{{- $record := dict "cluster.name" "cartwheel" "cluster.partitions" "256" "storage.engine" "rocksdb" }}
{{- range $path, $value := include "cartwheel.settings" .Values.config | fromJson }}
  {{- if hasKey $record $path }}{{ $_ := set $record $path $value }}{{ end }}
{{- end }}
{{- $tls := empty (include "cartwheel.tlsSecret" .) | ternary "off" (ternary "required" "optional" .Values.tls.peers) }}
{{- if and .Values.tls.peers (include "cartwheel.hasGeneratedTls" .) (include "cartwheel.generatesTls" .) }}{{ $tls = "generated" }}{{ end }}
{{- $members := int .Values.replicas | default (include "cartwheel.formerMembers" . | int) }}
{{- toJson (merge $record (dict "tls" $tls "members" (toString $members))) }}
{{- end }}

{{/*
The record of the last installation or upgrade, as JSON. It is empty once the volumes are gone, and where the chart is
rendered without access to the cluster.
*/}}
{{- define "cartwheel.recorded" -}}
{{- $name := include "cartwheel.name" . }}
{{- $recorded := dict }}
{{- range $i := until 3 }}
  {{- if and (not $recorded) (lookup "v1" "PersistentVolumeClaim" $.Release.Namespace (printf "data-%s-%d" $name $i)) }}
    {{- $recorded = lookup "v1" "ConfigMap" $.Release.Namespace (print $name "-record") | dig "data" dict }}
  {{- end }}
{{- end }}
{{- toJson $recorded }}
{{- end }}

{{/* The names of the nodes' present pods, as JSON, by the words that the record has for TLS between nodes. */}}
{{- define "cartwheel.podsByTls" -}}
{{- $pods := dict }}
{{- range lookup "v1" "Pod" .Release.Namespace "" | dig "items" list }}
  {{- $labels := dig "metadata" "labels" dict . }}
  {{- $isNode := has (get $labels "app.kubernetes.io/name") (list "cartwheel" "cartwheel-gateway") }}
  {{- $hasEnded := has (dig "status" "phase" "" .) (list "Succeeded" "Failed") }}
  {{- if and $isNode (eq (get $labels "app.kubernetes.io/instance") $.Release.Name) (not $hasEnded) }}
    {{- $tls := "off" }}
    {{- range .spec.containers }}
      {{- range .env }}
        {{- if ne .name "CARTWHEEL_TLS_CLUSTER" }}
        {{- else if not .valueFrom }}{{ $tls = eq .value "yes" | ternary "required" "optional" }}
        {{- else if include "cartwheel.hasGeneratedTls" $ }}{{ $tls = "generated" }}
        {{- end }}
      {{- end }}
    {{- end }}
    {{- $_ := set $pods $tls (append (get $pods $tls | default list) .metadata.name) }}
  {{- end }}
{{- end }}
{{- toJson $pods }}
{{- end }}

{{/* The StatefulSet's replicas before this change; 0 if there is none. */}}
{{- define "cartwheel.runningMembers" -}}
{{ lookup "apps/v1" "StatefulSet" .Release.Namespace (include "cartwheel.name" .) | dig "spec" "replicas" 0 }}
{{- end }}

{{/* How many members have data, be they running, leaving or stopped; 0 if that is unknown. */}}
{{- define "cartwheel.formerMembers" -}}
{{- with include "cartwheel.runningMembers" . | int }}
{{- lookup "apps/v1" "StatefulSet" $.Release.Namespace (include "cartwheel.name" $) | dig "status" "replicas" 0 | max . }}
{{- else }}
{{- get (include "cartwheel.recorded" . | fromJson) "members" | int }}
{{- end }}
{{- end }}

{{/* Whether this installs the release, as does the upgrade of an installation that failed in its hook. Empty if not. */}}
{{- define "cartwheel.installs" -}}
{{- $members := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "cartwheel.name" .) }}
{{- if or .Release.IsInstall (not (or $members (include "cartwheel.recorded" . | fromJson))) }}yes{{ end }}
{{- end }}
