# Generated from the Helm chart by deploy/bin/manifests.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: cartwheel-backup
  labels:
    app.kubernetes.io/name: cartwheel-backup
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: cartwheel-backup
  labels:
    app.kubernetes.io/name: cartwheel-backup
spec:
  schedule: "0 2 * * *"
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 3
      # A job that hangs must not keep out the next day's.
      activeDeadlineSeconds: 82800
      template:
        metadata:
          labels:
            # Not the nodes' label, by which the Services and the disruption budget select.
            app.kubernetes.io/name: cartwheel-backup
        spec:
          # The job needs no Kubernetes API; the token for a cloud role is mounted separately.
          automountServiceAccountToken: false
          restartPolicy: Never
          serviceAccountName: cartwheel-backup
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
          volumes:
            - name: tmp
              emptyDir: {}
          # So the prune runs only after a complete backup.
          initContainers:
            - name: create
              args: [backup, create, "$(BACKUP_PLACE)", --host, cartwheel, --wait, "300"]
              image: registry.example.com/cartwheel
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
              envFrom:
                - secretRef: {name: "cartwheel-backup"}
              resources:
                limits:
                  memory: 512Mi
                requests:
                  cpu: 500m
                  memory: 512Mi
              volumeMounts:
                - {name: tmp, mountPath: /tmp}
          containers:
            - name: prune
              args: [backup, prune, "$(BACKUP_PLACE)", --keep, "7"]
              image: registry.example.com/cartwheel
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
              envFrom:
                - secretRef: {name: "cartwheel-backup"}
              resources:
                limits:
                  memory: 512Mi
                requests:
                  cpu: 500m
                  memory: 512Mi
              volumeMounts:
                - {name: tmp, mountPath: /tmp}
