{{- if .Values.gateway.enabled }}
{{- $name := print (include "cartwheel.name" .) "-gateway" }}
{{- $gateway := .Values.gateway }}
{{- $selector := include "cartwheel.selector" (list . "cartwheel-gateway") }}
{{- $restoreJob := include "cartwheel.restoreJob" . -}}
apiVersion: apps/v1
kind: DaemonSet
metadata:
  {{- include "cartwheel.metadata" (list . "cartwheel-gateway" "-gateway") | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- $selector | nindent 6 }}
  # A machine's new gateway is ready before its old one stops.
  updateStrategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  template:
    metadata:
      labels:
        {{- $selector | nindent 8 }}
        {{- include "cartwheel.extra" (list 8 $gateway.podLabels) }}
      annotations:
        # The Cluster Autoscaler would otherwise evict the gateway together with its applications.
        cluster-autoscaler.kubernetes.io/enable-ds-eviction: "false"
        {{- with $gateway.config }}
        checksum/config: {{ sha256sum . | quote }}
        {{- end }}
        {{- with $gateway.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "cartwheel.pod" (list . $gateway) | nindent 6 }}
      automountServiceAccountToken: {{ not (empty $restoreJob) }}
      {{- /* Kubernetes would keep the former account if this field were left out. */}}
      serviceAccountName: {{ empty $restoreJob | ternary "default" $name }}
      {{- with $restoreJob }}
      # Applications must neither see a part of the backup, nor write before it.
      initContainers:
        - name: await-restore
          {{- include "cartwheel.container" $ | nindent 10 }}
          command:
            - sh
            - -c
            - |
              trap 'exit 1' TERM
              {{- include "cartwheel.apiFunction" $ | nindent 14 }}
              echo "waiting for the Job {{ . }}"
              until api /apis/batch/v1/namespaces/{{ $.Release.Namespace }}/jobs/{{ . }} | grep -q '"succeeded": *1'; do
                sleep 3
              done
          resources:
            {{- toYaml $gateway.resources | nindent 12 }}
      {{- end }}
      containers:
        - name: gateway
          {{- include "cartwheel.container" . | nindent 10 }}
          args: [gateway]
          ports:
            - {name: resp, containerPort: 6379}
            - {name: http, containerPort: 8379}
          env:
            {{- include "cartwheel.gatewayEnv" . | nindent 12 }}
            {{- include "cartwheel.extra" (list 12 $gateway.extraEnv) }}
          # The heap is half of the memory limit. There is no CPU limit, because throttling could end the gateway's lease.
          resources:
            {{- toYaml $gateway.resources | nindent 12 }}
          startupProbe:
            {{ include "cartwheel.probe" (list . "live") }}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 60
          # Liveness does not depend on the members, because a restart would only break the applications' connections.
          livenessProbe:
            {{ include "cartwheel.probe" (list . "live") }}
            periodSeconds: 5
            timeoutSeconds: 5
          readinessProbe:
            {{ include "cartwheel.probe" (list . "ready") }}
            periodSeconds: 5
            timeoutSeconds: 3
          # The gateway serves on until the Service has stopped sending it connections.
          lifecycle:
            preStop:
              exec:
                command: [sleep, "5"]
          volumeMounts:
            - {name: settings, mountPath: /etc/cartwheel, readOnly: true}
            {{- include "cartwheel.nodeMounts" . | nindent 12 }}
            {{- include "cartwheel.extra" (list 12 $gateway.extraVolumeMounts) }}
      volumes:
        - name: settings
          configMap: {name: {{ $name }}}
        {{- include "cartwheel.volumes" . | nindent 8 }}
        {{- include "cartwheel.extra" (list 8 $gateway.extraVolumes) }}
{{- range list $name .Values.service.name | compact }}
---
# An application reaches the gateway on its own machine, so no other machine's failure breaks its connections.
apiVersion: v1
kind: Service
metadata:
  name: {{ quote . }}
  {{- include "cartwheel.labels" (list $ "cartwheel-gateway") | nindent 2 }}
spec:
  {{- if include "cartwheel.hasFallback" $ }}
  # While its machine has no ready gateway, it gets another machine's.
  internalTrafficPolicy: Cluster
  trafficDistribution: PreferSameNode
  {{- else }}
  internalTrafficPolicy: Local
  {{- end }}
  selector:
    {{- $selector | nindent 4 }}
  ports:
    - {name: resp, port: 6379, targetPort: resp}
{{- end }}
{{- /* A namespace's admin may not write a quota, so there is none unless the cluster is known to need it, or has it. */}}
{{- $hasQuota := $gateway.quota }}
{{- if kindIs "invalid" $hasQuota }}
{{- $hasQuota = or (contains "-gke" .Capabilities.KubeVersion.Version) (lookup "v1" "ResourceQuota" .Release.Namespace $name) }}
{{- end }}
{{- if and $hasQuota (hasPrefix "system-" ($gateway.priorityClassName | default "")) }}
---
# Some clusters, such as GKE's, admit the gateways' priority class only in a namespace that has a quota for it.
apiVersion: v1
kind: ResourceQuota
metadata:
  {{- include "cartwheel.metadata" (list . "cartwheel-gateway" "-gateway") | nindent 2 }}
spec:
  hard: {pods: "1000"}
  scopeSelector:
    matchExpressions:
      - {scopeName: PriorityClass, operator: In, values: [{{ $gateway.priorityClassName }}]}
{{- end }}
{{- end }}
