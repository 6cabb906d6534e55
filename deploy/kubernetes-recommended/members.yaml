# Generated from the Helm chart by deploy/bin/manifests.
# Added to ../kubernetes/statefulset.yaml.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: cartwheel
spec:
  template:
    spec:
      containers:
        - name: cartwheel
          env:
            - {name: CARTWHEEL_KEYSPACES_DEFAULT_CONSISTENCY, value: transactional}
            - {name: CARTWHEEL_RESP_CLIENT_LIST_SCOPE, value: cluster}
            - {name: CARTWHEEL_RESP_PUBSUB_SCOPE, value: cluster}
