# Applications reach only their own machine's gateway, and wait while it has none.
apiVersion: v1
kind: Service
metadata:
  name: cartwheel-gateway
spec:
  internalTrafficPolicy: Local
  trafficDistribution: null
