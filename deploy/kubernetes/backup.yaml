# See docs/operating/backup.md. The Secret "cartwheel-backup" is yours to create.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: cartwheel-backup
  labels:
    app.kubernetes.io/name: cartwheel-backup
  # On EKS, a role can replace the keys in the Secret:
  # annotations:
  #   eks.amazonaws.com/role-arn: arn:aws:iam::ACCOUNT:role/NAME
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
          restartPolicy: Never
          serviceAccountName: cartwheel-backup
          # The job needs no Kubernetes API; the token for a cloud role is mounted separately.
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            runAsGroup: 10001
            fsGroup: 10001
            seccompProfile: {type: RuntimeDefault}
          # So the prune runs only after a complete backup.
          initContainers:
            - name: create
              image: cartwheel
              args: [backup, create, "$(BACKUP_PLACE)", --host, cartwheel, --wait, "300"]
              envFrom:
                - secretRef: {name: cartwheel-backup}
              resources:
                requests: {cpu: 500m, memory: 512Mi}
                limits: {memory: 512Mi}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
              volumeMounts:
                - {name: tmp, mountPath: /tmp}
          containers:
            - name: prune
              image: cartwheel
              args: [backup, prune, "$(BACKUP_PLACE)", --keep, "7"]
              envFrom:
                - secretRef: {name: cartwheel-backup}
              resources:
                requests: {cpu: 500m, memory: 512Mi}
                limits: {memory: 512Mi}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
              volumeMounts:
                - {name: tmp, mountPath: /tmp}
          volumes:
            - name: tmp
              emptyDir: {}
