# Gives each pod a stable name, such as cartwheel-0.cartwheel-nodes.NAMESPACE.svc.
apiVersion: v1
kind: Service
metadata:
  {{- include "cartwheel.metadata" (list . "cartwheel" "-nodes") | nindent 2 }}
spec:
  clusterIP: None
  # A node is ready only after it has found its peers, so they must be in DNS before they are ready.
  publishNotReadyAddresses: true
  selector:
    {{- include "cartwheel.selector" (list . "cartwheel") | nindent 4 }}
  ports:
    - {name: peer, port: 16379, targetPort: peer}
    - {name: http, port: 8379, targetPort: http}
{{- $name := include "cartwheel.name" . }}
{{- range list $name (.Values.gateway.enabled | ternary "" .Values.service.name) | compact }}
---
# For tools, and for applications without a gateway: any ready member serves any key.
apiVersion: v1
kind: Service
metadata:
  name: {{ quote . }}
  {{- include "cartwheel.labels" (list $ "cartwheel") | nindent 2 }}
spec:
  selector:
    {{- include "cartwheel.selector" (list $ "cartwheel") | nindent 4 }}
  ports:
    - {name: resp, port: 6379, targetPort: resp}
    - {name: resp-cluster, port: 7379, targetPort: resp-cluster}
{{- end }}
