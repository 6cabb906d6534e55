# Generated from the Helm chart by deploy/bin/manifests.
# Some clusters, such as GKE's, admit the gateways' priority class only in a namespace that has a quota for it.
apiVersion: v1
kind: ResourceQuota
metadata:
  name: cartwheel-gateway
  labels:
    app.kubernetes.io/name: cartwheel-gateway
spec:
  hard: {pods: "1000"}
  scopeSelector:
    matchExpressions:
      - {scopeName: PriorityClass, operator: In, values: [system-node-critical]}
---
# An application reaches the gateway on its own machine, so no other machine's failure breaks its connections.
apiVersion: v1
kind: Service
metadata:
  name: "cartwheel-gateway"
  labels:
    app.kubernetes.io/name: cartwheel-gateway
spec:
  # While its machine has no ready gateway, it gets another machine's.
  internalTrafficPolicy: Cluster
  trafficDistribution: PreferSameNode
  selector:
    app.kubernetes.io/name: cartwheel-gateway
  ports:
    - {name: resp, port: 6379, targetPort: resp}
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: cartwheel-gateway
  labels:
    app.kubernetes.io/name: cartwheel-gateway
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: cartwheel-gateway
  # A machine's new gateway is ready before its old one stops.
  updateStrategy:
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: cartwheel-gateway
      annotations:
        # The Cluster Autoscaler would otherwise evict the gateway together with its applications.
        cluster-autoscaler.kubernetes.io/enable-ds-eviction: "false"
    spec:
      # The variables of the Services would look like settings.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      nodeSelector:
        kubernetes.io/os: linux
      priorityClassName: system-node-critical
      automountServiceAccountToken: false
      serviceAccountName: default
      containers:
        - name: gateway
          image: registry.example.com/cartwheel
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          args: [gateway]
          ports:
            - {name: resp, containerPort: 6379}
            - {name: http, containerPort: 8379}
          env:
            # Kubernetes 1.35 and later copy this label from the pod's machine; before that it is empty.
            - name: CARTWHEEL_NODE_RACK
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - name: PODS_DOMAIN
              value: cartwheel-nodes.$(POD_NAMESPACE).svc.cluster.local
            - name: CARTWHEEL_CLUSTER_SECRET
              valueFrom:
                secretKeyRef: {name: cartwheel, key: cluster-secret}
            - name: CARTWHEEL_CLUSTER_OLD_SECRET
              valueFrom:
                secretKeyRef: {name: cartwheel, key: old-cluster-secret, optional: true}
            - name: CARTWHEEL_REQUIREPASS
              valueFrom:
                secretKeyRef: {name: cartwheel, key: password}
            # For redis-cli and the commands of cartwheel inside the pod.
            - name: REDISCLI_AUTH
              valueFrom:
                secretKeyRef: {name: cartwheel, key: password}
            - name: CARTWHEEL_CLUSTER_SEEDS
              value: cartwheel-0.$(PODS_DOMAIN):16379,cartwheel-1.$(PODS_DOMAIN):16379,cartwheel-2.$(PODS_DOMAIN):16379
          # The heap is half of the memory limit. There is no CPU limit, because throttling could end the gateway's lease.
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 250m
              memory: 512Mi
          startupProbe:
            httpGet: {path: /health/live, port: http}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 60
          # Liveness does not depend on the members, because a restart would only break the applications' connections.
          livenessProbe:
            httpGet: {path: /health/live, port: http}
            periodSeconds: 5
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /health/ready, port: http}
            periodSeconds: 5
            timeoutSeconds: 3
          # The gateway serves on until the Service has stopped sending it connections.
          lifecycle:
            preStop:
              exec:
                command: [sleep, "5"]
          volumeMounts:
            - {name: settings, mountPath: /etc/cartwheel, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: settings
          configMap: {name: cartwheel-gateway}
        - name: tmp
          emptyDir: {}
