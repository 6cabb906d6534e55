{{- $name := include "cartwheel.name" . -}}
{{- $selector := include "cartwheel.selector" (list . "cartwheel") -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "cartwheel.metadata" (list . "cartwheel" "") | nindent 2 }}
spec:
  serviceName: {{ $name }}-nodes
  replicas: {{ int .Values.replicas }}
  # The ring forms when all seeds have met, so no pod may wait for another to be ready.
  podManagementPolicy: Parallel
  # During an update, a restarted node gets its hints before the next one stops.
  minReadySeconds: {{ int .Values.minReadySeconds }}
  # Otherwise a stop by zero replicas would delete all data.
  persistentVolumeClaimRetentionPolicy: {whenScaled: Retain, whenDeleted: Retain}
  selector:
    matchLabels:
      {{- $selector | nindent 6 }}
  template:
    metadata:
      labels:
        {{- $selector | nindent 8 }}
        {{- include "cartwheel.extra" (list 8 .Values.podLabels) }}
      {{- if or .Values.config .Values.podAnnotations }}
      annotations:
        checksum/config: {{ .Values.config | default "" | sha256sum | quote }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- end }}
    spec:
      serviceAccountName: {{ $name }}
      automountServiceAccountToken: true
      # The most that the preStop hook may wait for another member, or for the handover of its data.
      terminationGracePeriodSeconds: 86400
      {{- include "cartwheel.pod" (list . .Values) | nindent 6 }}
      {{- if eq .Values.spread "zones" }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels:
              {{- $selector | nindent 14 }}
      {{- end }}
      {{- if ne .Values.spread "none" }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  {{- $selector | nindent 18 }}
      {{- end }}
      containers:
        - name: cartwheel
          {{- include "cartwheel.container" . | nindent 10 }}
          args: [server]
          ports:
            - {name: resp, containerPort: 6379}
            - {name: resp-cluster, containerPort: 7379}
            - {name: http, containerPort: 8379}
            - {name: peer, containerPort: 16379}
          env:
            {{- include "cartwheel.memberEnv" . | nindent 12 }}
            {{- include "cartwheel.extra" (list 12 .Values.extraEnv) }}
          # The heap is half of the memory limit. There is no CPU limit, because throttling looks like a failed node.
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          # A start can take long after a crash or an upgrade, when the node replays its log or converts its data.
          startupProbe:
            {{ include "cartwheel.probe" (list . "live") }}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 360
            terminationGracePeriodSeconds: 90
          livenessProbe:
            {{ include "cartwheel.probe" (list . "live") }}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
            # Without its own grace period, a failed probe would wait for the pod's.
            terminationGracePeriodSeconds: 90
          readinessProbe:
            {{ include "cartwheel.probe" (list . "ready") }}
            periodSeconds: 5
            timeoutSeconds: 3
          # Waits until the cluster can do without this member, and says why in the container's log.
          lifecycle:
            preStop:
              exec:
                command: [cartwheel, prestop, --log, /proc/1/fd/2]
          volumeMounts:
            - {name: data, mountPath: /var/lib/cartwheel}
            {{- include "cartwheel.nodeMounts" . | nindent 12 }}
            {{- if .Values.config }}
            - {name: settings, mountPath: /etc/cartwheel, readOnly: true}
            {{- end }}
            {{- include "cartwheel.extra" (list 12 .Values.extraVolumeMounts) }}
      volumes:
        {{- include "cartwheel.volumes" . | nindent 8 }}
        {{- if .Values.config }}
        - name: settings
          configMap: {name: {{ $name }}}
        {{- end }}
        {{- include "cartwheel.extra" (list 8 .Values.extraVolumes) }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.persistence.size }}}
