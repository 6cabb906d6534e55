# See docs/operating/kubernetes.md. The Secret "cartwheel" is yours to create.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - account.yaml
  - services.yaml
  - statefulset.yaml
  - disruption-budget.yaml
  # Daily backups to S3, once you have created the Secret "cartwheel-backup".
  # - backup.yaml
images:
  - name: cartwheel
    # Where you have pushed the image.
    newName: registry.example.com/cartwheel
    newTag: latest
