# Generated from the Helm chart by deploy/bin/manifests.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: cartwheel
  labels:
    app.kubernetes.io/name: cartwheel
spec:
  serviceName: cartwheel-nodes
  replicas: 3
  # The ring forms when all seeds have met, so no pod may wait for another to be ready.
  podManagementPolicy: Parallel
  # During an update, a restarted node gets its hints before the next one stops.
  minReadySeconds: 30
  # Otherwise a stop by zero replicas would delete all data.
  persistentVolumeClaimRetentionPolicy: {whenScaled: Retain, whenDeleted: Retain}
  selector:
    matchLabels:
      app.kubernetes.io/name: cartwheel
  template:
    metadata:
      labels:
        app.kubernetes.io/name: cartwheel
    spec:
      serviceAccountName: cartwheel
      automountServiceAccountToken: true
      # The most that the preStop hook may wait for another member, or for the handover of its data.
      terminationGracePeriodSeconds: 86400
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
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: cartwheel
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: cartwheel
      containers:
        - name: cartwheel
          image: cartwheel
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          args: [server]
          ports:
            - {name: resp, containerPort: 6379}
            - {name: resp-cluster, containerPort: 7379}
            - {name: http, containerPort: 8379}
            - {name: peer, containerPort: 16379}
          env:
            - name: CARTWHEEL_NODE_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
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
            # Leave the seeds as they are when you add replicas. The Service among them stands for all pods, so founders that
            # have lost their volumes find the ring instead of founding a second one.
            - name: CARTWHEEL_CLUSTER_SEEDS
              value: cartwheel-0.$(PODS_DOMAIN):16379,cartwheel-1.$(PODS_DOMAIN):16379,cartwheel-2.$(PODS_DOMAIN):16379,$(PODS_DOMAIN):16379
            # Without a CPU limit, the event loops, the compactions and the garbage collector would otherwise get their
            # threads by the cores of the machine.
            - name: POD_CORES
              valueFrom:
                resourceFieldRef: {resource: requests.cpu}
            - name: CARTWHEEL_NODE_LOOPS
              value: $(POD_CORES)
            - name: CARTWHEEL_JAVA_OPTS
              value: "-XX:ActiveProcessorCount=$(POD_CORES)"
            - name: CARTWHEEL_RESP_ANNOUNCE
              value: $(CARTWHEEL_NODE_NAME).$(PODS_DOMAIN):6379
            - name: CARTWHEEL_PEER_ANNOUNCE
              value: $(CARTWHEEL_NODE_NAME).$(PODS_DOMAIN):16379
            - name: CARTWHEEL_PEER_BIND
              value: "0.0.0.0 -::"
            - name: CARTWHEEL_CLUSTER_AUTO_JOIN
              value: "yes"
          # The heap is half of the memory limit. There is no CPU limit, because throttling looks like a failed node.
          resources:
            limits:
              memory: 4Gi
            requests:
              cpu: "2"
              memory: 4Gi
          # A start can take long after a crash or an upgrade, when the node replays its log or converts its data.
          startupProbe:
            httpGet: {path: /health/live, port: http}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 360
            terminationGracePeriodSeconds: 90
          livenessProbe:
            httpGet: {path: /health/live, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
            # Without its own grace period, a failed probe would wait for the pod's.
            terminationGracePeriodSeconds: 90
          readinessProbe:
            httpGet: {path: /health/ready, port: http}
            periodSeconds: 5
            timeoutSeconds: 3
          # Waits until the cluster can do without this member, and says why in the container's log.
          lifecycle:
            preStop:
              exec:
                command: [cartwheel, prestop, --log, /proc/1/fd/2]
          volumeMounts:
            - {name: data, mountPath: /var/lib/cartwheel}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 50Gi}
