# Generated from the Helm chart by deploy/bin/manifests.
# Gives each pod a stable name, such as cartwheel-0.cartwheel-nodes.NAMESPACE.svc.
apiVersion: v1
kind: Service
metadata:
  name: cartwheel-nodes
  labels:
    app.kubernetes.io/name: cartwheel
spec:
  clusterIP: None
  # A node is ready only after it has found its peers, so they must be in DNS before they are ready.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: cartwheel
  ports:
    - {name: peer, port: 16379, targetPort: peer}
    - {name: http, port: 8379, targetPort: http}
---
# For tools, and for applications without a gateway: any ready member serves any key.
apiVersion: v1
kind: Service
metadata:
  name: "cartwheel"
  labels:
    app.kubernetes.io/name: cartwheel
spec:
  selector:
    app.kubernetes.io/name: cartwheel
  ports:
    - {name: resp, port: 6379, targetPort: resp}
    - {name: resp-cluster, port: 7379, targetPort: resp-cluster}
