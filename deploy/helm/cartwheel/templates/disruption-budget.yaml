# With three copies and quorums of two, one node can be away.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "cartwheel.metadata" (list . "cartwheel" "") | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "cartwheel.selector" (list . "cartwheel") | nindent 6 }}
