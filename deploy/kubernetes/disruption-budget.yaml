# Generated from the Helm chart by deploy/bin/manifests.
# With three copies and quorums of two, one node can be away.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: cartwheel
  labels:
    app.kubernetes.io/name: cartwheel
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: cartwheel
