{{/*
The fields that every pod has; by default they meet the Pod Security Standard "restricted". Takes the root, and the values
that place the pod. The defaults are here, because "helm upgrade --reuse-values" ignores new ones in values.yaml.
*/}}
{{- define "cartwheel.pod" -}}
# The variables of the Services would look like settings.
enableServiceLinks: false
securityContext:
  {{- with (first .).Values.podSecurityContext }}
  {{- toYaml . | nindent 2 }}
  {{- else }}
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
  {{- end }}
{{- with (first .).Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
nodeSelector:
  {{- merge (dict "kubernetes.io/os" "linux") (get (last .) "nodeSelector" | default dict) | toYaml | nindent 2 }}
{{- range $field := list "priorityClassName" "tolerations" }}
{{- with get (last $) $field }}
{{ dict $field . | toYaml }}
{{- end }}
{{- end }}
{{- end }}

{{/* The fields that every container has. */}}
{{- define "cartwheel.container" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion | toJson | trimAll "\"") | quote }}
{{- with .Values.image.pullPolicy }}
imagePullPolicy: {{ . }}
{{- end }}
securityContext:
  {{- with .Values.containerSecurityContext }}
  {{- toYaml . | nindent 2 }}
  {{- else }}
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
  {{- end }}
{{- end }}

{{/* Takes the number of spaces and a user's list or map, and goes on with the chart's own. */}}
{{- define "cartwheel.extra" -}}
{{- with last . }}{{ toYaml . | nindent (first $) }}{{ end }}
{{- end }}

{{/* Takes the root and "live" or "ready". */}}
{{- define "cartwheel.probe" -}}
httpGet: {path: /health/{{ last . }}, port: http{{ if include "cartwheel.tlsSecret" (first .) }}, scheme: HTTPS{{ end }}}
{{- end }}

{{/* The variables that members and gateways share. */}}
{{- define "cartwheel.nodeEnv" -}}
{{- $name := include "cartwheel.name" . -}}
# Kubernetes 1.35 and later copy this label from the pod's machine; before that it is empty.
- name: CARTWHEEL_NODE_RACK
  valueFrom:
    fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}
- name: POD_NAMESPACE
  valueFrom:
    fieldRef: {fieldPath: metadata.namespace}
- name: PODS_DOMAIN
  value: {{ $name }}-nodes.$(POD_NAMESPACE).svc.{{ .Values.clusterDomain }}
- name: CARTWHEEL_CLUSTER_SECRET
  valueFrom:
    secretKeyRef: {name: {{ $name }}, key: cluster-secret}
- name: CARTWHEEL_CLUSTER_OLD_SECRET
  valueFrom:
    secretKeyRef: {name: {{ $name }}, key: old-cluster-secret, optional: true}
- name: CARTWHEEL_REQUIREPASS
  valueFrom:
    secretKeyRef: {{ include "cartwheel.passwordRef" . }}
# For redis-cli and the commands of cartwheel inside the pod.
- name: REDISCLI_AUTH
  valueFrom:
    secretKeyRef: {{ include "cartwheel.passwordRef" . }}
{{- if .Values.metrics.podMonitor }}
- name: CARTWHEEL_HTTP_METRICS_PASSWORD
  valueFrom:
    secretKeyRef: {{ include "cartwheel.metricsPasswordRef" . }}
{{- end }}
{{- if include "cartwheel.tlsSecret" . }}
- {name: CARTWHEEL_TLS_CERT_FILE, value: /etc/cartwheel-tls/tls.crt}
- {name: CARTWHEEL_TLS_KEY_FILE, value: /etc/cartwheel-tls/tls.key}
- {name: CARTWHEEL_TLS_CA_CERT_FILE, value: /etc/cartwheel-tls/ca.crt}
- {name: CARTWHEEL_TLS_CLUSTER, value: {{ ternary "yes" "no" .Values.tls.peers | quote }}}
- {name: CARTWHEEL_HTTP_TLS, value: "yes"}
{{- else if include "cartwheel.generatesTls" . }}
# The Secret of a release from before 1.8.0 lacks these keys, and its links stay unencrypted.
{{- range list "tls-cert-file" "tls-key-file" "tls-ca-cert-file" (.Values.tls.peers | ternary "tls-cluster" "") | compact }}
- name: {{ include "cartwheel.variable" . }}
  valueFrom:
    secretKeyRef: {name: {{ $name }}, key: {{ . }}, optional: true}
{{- end }}
{{- end }}
{{- end }}

{{/* The founding members. A list that grew with the replicas could found a second ring. */}}
{{- define "cartwheel.seeds" -}}
{{- range $i := until (eq (int .Values.replicas) 1 | ternary 1 3) }}
{{- if $i }},{{ end }}{{ include "cartwheel.name" $ }}-{{ $i }}.$(PODS_DOMAIN):16379
{{- end }}
{{- end }}

{{/* Makes a node serve its clients only with TLS, at the usual ports. */}}
{{- define "cartwheel.tlsPortEnv" -}}
- {name: CARTWHEEL_RESP_PORT, value: "0"}
- {name: CARTWHEEL_TLS_PORT, value: "6379"}
- {name: CARTWHEEL_TLS_AUTH_CLIENTS, value: "no"}
{{- end }}

{{- define "cartwheel.memberEnv" -}}
{{- $settings := include "cartwheel.settings" .Values.config | fromJson -}}
- name: CARTWHEEL_NODE_NAME
  valueFrom:
    fieldRef: {fieldPath: metadata.name}
{{ include "cartwheel.nodeEnv" . }}
# Leave the seeds as they are when you add replicas. The Service among them stands for all pods, so founders that
# have lost their volumes find the ring instead of founding a second one.
- name: CARTWHEEL_CLUSTER_SEEDS
  value: {{ include "cartwheel.seeds" . }}{{ if ne (int .Values.replicas) 1 }},$(PODS_DOMAIN):16379{{ end }}
# Without a CPU limit, the event loops, the compactions and the garbage collector would otherwise get their
# threads by the cores of the machine.
- name: POD_CORES
  valueFrom:
    resourceFieldRef: {resource: requests.cpu}
{{- if not (hasKey $settings "node.loops") }}
- name: CARTWHEEL_NODE_LOOPS
  value: $(POD_CORES)
{{- end }}
- name: CARTWHEEL_JAVA_OPTS
  value: {{ print "-XX:ActiveProcessorCount=$(POD_CORES) " (.Values.javaOptions | default "" | replace "$" "$$") | trim | toJson }}
- name: CARTWHEEL_RESP_ANNOUNCE
  value: $(CARTWHEEL_NODE_NAME).$(PODS_DOMAIN):6379
- name: CARTWHEEL_PEER_ANNOUNCE
  value: $(CARTWHEEL_NODE_NAME).$(PODS_DOMAIN):16379
- name: CARTWHEEL_PEER_BIND
  value: "0.0.0.0 -::"
- name: CARTWHEEL_CLUSTER_AUTO_JOIN
  value: "yes"
{{- if .Values.backup.createUser }}
{{- /* Also without backup.place, so that turning backups on restarts no member. */}}
- name: CARTWHEEL_ACL_BACKUP_PASSWORD
  valueFrom:
    secretKeyRef: {name: {{ include "cartwheel.name" . }}-backup-user, key: password, optional: true}
{{- end }}
{{- if include "cartwheel.tlsSecret" . }}
{{ include "cartwheel.tlsPortEnv" . }}
- {name: CARTWHEEL_CLI_HOST, value: $(CARTWHEEL_NODE_NAME).$(PODS_DOMAIN)}
- {name: CARTWHEEL_CLI_CACERT, value: /etc/cartwheel-tls/ca.crt}
{{- end }}
{{- if and (eq (include "cartwheel.recoveryPoints" .) "yes") (not (hasKey $settings "recovery-points.enabled")) }}
- {name: CARTWHEEL_RECOVERY_POINTS_ENABLED, value: "yes"}
{{- end }}
{{- range $path, $value := include "cartwheel.recommended" . | fromYaml }}
{{- if not (hasKey $settings $path) }}
- {name: {{ include "cartwheel.variable" $path }}, value: {{ $value }}}
{{- end }}
{{- end }}
{{- end }}

{{- define "cartwheel.gatewayEnv" -}}
{{ include "cartwheel.nodeEnv" . }}
- name: CARTWHEEL_CLUSTER_SEEDS
  value: {{ include "cartwheel.seeds" . }}
{{- /* The members refuse a gateway that differs in these. */}}
{{- range $path, $value := pick (include "cartwheel.settings" .Values.config | fromJson) "cluster.name" "cluster.partitions" }}
- {name: {{ include "cartwheel.variable" $path }}, value: {{ include "cartwheel.literal" $value }}}
{{- end }}
{{- with .Values.gateway.javaOptions }}
- {name: CARTWHEEL_JAVA_OPTS, value: {{ include "cartwheel.literal" . }}}
{{- end }}
{{- if or (include "cartwheel.tlsSecret" .) (include "cartwheel.generatesTls" .) }}
# Nobody connects to this name, but the certificate's wildcard covers it.
- name: CARTWHEEL_PEER_ANNOUNCE
  value: gateway.$(PODS_DOMAIN):16379
{{- end }}
{{- if .Values.tls.clients }}
{{ include "cartwheel.tlsPortEnv" . }}
{{- end }}
{{- end }}

{{/* The volumes of a node. It rereads renewed certificates, which a subPath would hide. */}}
{{- define "cartwheel.volumes" -}}
- name: tmp
  emptyDir: {}
{{- with include "cartwheel.tlsSecret" . }}
- name: tls
  secret: {secretName: {{ quote . }}, defaultMode: 288}
{{- end }}
{{- if include "cartwheel.generatesTls" . }}
- name: tls
  secret:
    secretName: {{ include "cartwheel.name" . }}
    defaultMode: 288
    optional: true
    items: [{key: tls.crt, path: tls.crt}, {key: tls.key, path: tls.key}, {key: ca.crt, path: ca.crt}]
{{- end }}
{{- end }}

{{- define "cartwheel.mounts" -}}
- {name: tmp, mountPath: /tmp}
{{- if include "cartwheel.tlsSecret" . }}
- {name: tls, mountPath: /etc/cartwheel-tls, readOnly: true}
{{- end }}
{{- end }}

{{- define "cartwheel.nodeMounts" -}}
{{ include "cartwheel.mounts" . }}
{{- if include "cartwheel.generatesTls" . }}
- {name: tls, mountPath: /etc/cartwheel-peers, readOnly: true}
{{- end }}
{{- end }}

{{/* Defines the shell function "api PATH OPTION...", which asks Kubernetes as the pod's service account. */}}
{{- define "cartwheel.apiFunction" -}}
account=/var/run/secrets/kubernetes.io/serviceaccount
host=$KUBERNETES_SERVICE_HOST
case $host in *:*) host="[$host]" ;; esac
api() {
  curl -sS -m 20 --noproxy '*' --cacert $account/ca.crt -H "Authorization: Bearer `cat $account/token`" \
    "https://$host:$KUBERNETES_SERVICE_PORT$@"
}
{{- end }}
