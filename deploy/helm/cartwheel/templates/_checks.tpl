{{/* Refuses values that contradict each other. */}}
{{- define "cartwheel.checkValues" -}}
{{- $name := include "cartwheel.name" . }}
{{- $values := .Values }}
{{- if not $values.image.repository }}
  {{- fail "image.repository is required: build the image, push it to your registry, and name it here" }}
{{- end }}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,44}$" $name) }}
  {{- fail (printf "the release's name gives objects the name %s; allowed: a letter, then up to 44 letters, digits and dashes" $name) }}
{{- end }}
{{- if has $values.service.name (list $name (print $name "-nodes") (print $name "-gateway")) }}
  {{- fail (printf "service.name is %s, which the chart has already; it is for a second name" $values.service.name) }}
{{- end }}
{{- if and $values.tls.existingSecret $values.tls.issuerRef }}
  {{- fail "tls.existingSecret and tls.issuerRef exclude each other" }}
{{- end }}
{{- if and $values.tls.clients (not (include "cartwheel.tlsSecret" .)) }}
  {{- fail "tls.clients needs a certificate: set tls.existingSecret or tls.issuerRef" }}
{{- end }}
{{- range $value, $place := dict "backup.place" $values.backup.place "restore.from" $values.restore.from }}
  {{- if and $place (hasPrefix "/" $place) (not $values.backup.existingClaim) }}
    {{- fail (printf "%s is a directory, which would last no longer than its pod: set backup.existingClaim" $value) }}
  {{- end }}
{{- end }}
{{- if and $values.backup.place (not $values.backup.createUser) (not $values.backup.existingSecret) }}
  {{- fail "without backup.createUser, backup.existingSecret must name the user and its password" }}
{{- end }}
{{- range $value, $labels := dict "podLabels" $values.podLabels "gateway.podLabels" $values.gateway.podLabels }}
  {{- range pick ($labels | default dict) "app.kubernetes.io/name" "app.kubernetes.io/instance" | keys | sortAlpha }}
    {{- fail (printf "%s has %s, by which the chart selects its pods" $value .) }}
  {{- end }}
{{- end }}
{{- range $part := list $values $values.gateway $values.backup }}
  {{- range $part.extraVolumes }}
    {{- if has .name (list "data" "tmp" "tls" "settings" "backups") }}
      {{- fail (printf "extraVolumes has %s, which is the name of one of the chart's volumes" .name) }}
    {{- end }}
  {{- end }}
  {{- range $part.extraVolumeMounts }}
    {{- if regexMatch "^/var/lib/cartwheel(/|$)" (clean .mountPath) }}
      {{- fail (printf "extraVolumeMounts has %s, which would hide a member's data" .mountPath) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- if and $values.restore.id $values.restore.cluster }}
  {{- fail "restore.id and restore.cluster exclude each other" }}
{{- end }}
{{- end }}

{{/* Takes the name of a "config" value, its text, the chart's variables for that node, and the user's. */}}
{{- define "cartwheel.checkSettings" -}}
{{- $value := index . 0 }}
{{- $owned := list }}
{{- range index . 2 | fromYamlArray }}{{ $owned = append $owned .name }}{{ end }}
{{- range $path := list "node.data-dir" "node.role" "resp.port" "resp.cluster-port" "peer.port" "http.port" "tls-port" "tls-cluster" }}
  {{- $owned = append $owned (include "cartwheel.variable" $path) }}
{{- end }}
{{- range $path, $_ := include "cartwheel.settings" (index . 1) | fromJson }}
  {{- if hasPrefix "cartwheel." $path }}
    {{- fail (printf "%s has %s; leave out the surrounding \"cartwheel\"" $value $path) }}
  {{- else if eq $path "node.data-dir" }}
    {{- fail (printf "%s sets node.data-dir, but only the chart's directory is on the volume and has the data" $value) }}
  {{- else if has (include "cartwheel.variable" $path) $owned }}
    {{- fail (printf "%s sets %s, which the chart sets itself" $value $path) }}
  {{- end }}
{{- end }}
{{- range index . 3 }}
  {{- if has .name $owned }}
    {{- fail (printf "extraEnv sets %s, which the chart sets itself" .name) }}
  {{- else if regexMatch "^CARTWHEEL_(CLUSTER_NAME|CLUSTER_PARTITIONS|STORAGE_ENGINE|KEYSPACES_DEFAULT_(N|ENGINE))$" .name }}
    {{- fail (printf "extraEnv sets %s; set that in config, where the chart can guard the data against a change" .name) }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Refuses values that would lose data, or cut members off. */}}
{{- define "cartwheel.checkData" -}}
{{- $name := include "cartwheel.name" . }}
{{- $replicas := int .Values.replicas }}
{{- $running := include "cartwheel.runningMembers" . | int }}
{{- $former := include "cartwheel.formerMembers" . | int }}
{{- $record := include "cartwheel.record" . | fromJson }}
{{- $recorded := include "cartwheel.recorded" . | fromJson }}

{{- $foreign := lookup "v1" "Service" .Release.Namespace "cartwheel-nodes" | dig "spec" "selector" dict }}
{{- if and (include "cartwheel.installs" .) (eq (toJson $foreign) `{"app.kubernetes.io/name":"cartwheel"}`) }}
  {{- fail "this namespace has a cluster from the manifests for kustomize, whose Services would also lead to this release's pods; use another namespace" }}
{{- end }}

{{- $copies := 3 }}
{{- range $path, $value := include "cartwheel.settings" .Values.config | fromJson }}
  {{- if regexMatch `^keyspaces\..+\.n$` $path }}
    {{- $copies = max $copies (int $value) }}
  {{- else if and (has $path (list "storage.engine" "keyspaces.default.engine")) (eq (lower $value) "memory") }}
    {{- fail (printf "config sets %s to memory, which loses all keys when the pods stop; memory-log keeps them" $path) }}
  {{- end }}
{{- end }}
{{- $isSingle := and (eq $replicas 1) (or (eq $former 1) (and (include "cartwheel.installs" .) (eq $former 0))) }}
{{- if and (gt $replicas 0) (lt $replicas $copies) (not $isSingle) }}
  {{- fail (printf "replicas is %d, but a cluster needs %d members for the copies of each key; allowed: %d or more, 0 to stop, and 1 for a new single node" $replicas $copies $copies) }}
{{- end }}
{{- if and (eq $running 0) (gt $replicas 0) (lt $replicas $former) }}
  {{- fail (printf "replicas is %d, but the cluster was stopped with %d members, and all of them have data; start it with %d, and scale down afterwards" $replicas $former $former) }}
{{- end }}

{{- range $path := list "cluster.name" "cluster.partitions" "storage.engine" }}
  {{- if and (hasKey $recorded $path) (ne (get $recorded $path) (get $record $path)) }}
    {{- fail (printf "config changes %s from %s to %s, with which the members could not open their volumes; restore a backup into a new release, or uninstall this one and delete its claims if it has no data" $path (get $recorded $path) (get $record $path)) }}
  {{- end }}
{{- end }}
{{- $tls := list (get $recorded "tls") $record.tls }}
{{- if and $running $replicas (has "off" $tls) (has "required" $tls) }}
  {{- fail "pods with and without a certificate could not reach each other during this update; first upgrade with the certificate and tls.peers=false, and then to these values" }}
{{- end }}
{{- $isOwn := include "cartwheel.tlsSecret" . }}
{{- $generated := get (include "cartwheel.podsByTls" . | fromJson) "generated" }}
{{- if and $running $replicas (or (and (has "generated" $tls) (or (has "optional" $tls) (has "required" $tls))) (and $isOwn $generated)) }}
  {{- fail "pods with the generated certificate and with your own could not reach each other during this update; first upgrade with tls.peers=false alone, and wait until it has replaced all pods" }}
{{- end }}
{{- /* An upgrade returns before its pods are replaced, so the record can be ahead of them. */}}
{{- with get (dict "off" "required" "required" "off") $record.tls }}
  {{- $behind := get (include "cartwheel.podsByTls" $ | fromJson) . }}
  {{- if and $running $replicas $behind }}
    {{- fail (printf "the upgrade to tls.peers=false has yet to replace %s, which could not reach pods with these values; wait with \"kubectl rollout status\" for the members and the gateways" (join ", " $behind)) }}
  {{- end }}
{{- end }}
{{- /* The recorded name is empty once an upgrade has seen the restore's end. Later upgrades then ignore restore.from. */}}
{{- $mayRestore := or (get $recorded "restore-job") (and .Release.IsUpgrade (hasKey $recorded "restore-job")) }}
{{- if and .Values.restore.from $recorded (not $mayRestore) }}
  {{- fail "restore.from fills only a new release, and this one may have data; run cartwheel restore in a member's pod" }}
{{- end }}

{{- range lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "spec" "volumeClaimTemplates" list }}
  {{- if ne (dig "spec" "storageClassName" "" .) ($.Values.persistence.storageClass | default "") }}
    {{- fail "persistence.storageClass cannot change, because the members keep their volumes" }}
  {{- end }}
  {{- with get $recorded "size" }}
    {{- if ne . $.Values.persistence.size }}
      {{- fail (printf "persistence.size was %s, and Kubernetes cannot change it in a StatefulSet; enlarge the claims, run \"kubectl delete statefulset %s --cascade=orphan\", and upgrade again" . $name) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}
