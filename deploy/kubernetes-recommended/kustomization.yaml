# The members of ../kubernetes, and a gateway on each machine.
# See docs/operating/kubernetes.md. The Secret "cartwheel" is yours to create.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../kubernetes
  - gateway.yaml
  # Daily backups to S3, once you have created the Secret "cartwheel-backup".
  # - backup.yaml
patches:
  - path: members.yaml
  # Kubernetes before 1.34 needs this.
  # - path: no-fallback.yaml
# The generated name changes with the file, so an edit replaces the gateways.
configMapGenerator:
  - name: cartwheel-gateway
    files: [gateway.conf]
images:
  - name: registry.example.com/cartwheel
    # Where you have pushed the image.
    newName: registry.example.com/cartwheel
    newTag: latest
