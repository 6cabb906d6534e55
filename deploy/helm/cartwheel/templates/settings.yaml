{{- with .Values.config }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "cartwheel.metadata" (list $ "cartwheel" "") | nindent 2 }}
data:
  cartwheel.conf: |
    {{- $.Files.Get "files/cartwheel.conf" | nindent 4 }}
    cartwheel {
    {{- nindent 4 . }}
    }
{{- end }}
{{- if .Values.gateway.enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "cartwheel.metadata" (list . "cartwheel-gateway" "-gateway") | nindent 2 }}
data:
  gateway.conf: |
    {{- .Files.Get "files/gateway.conf" | nindent 4 }}
    {{- with .Values.gateway.config }}
    cartwheel {
    {{- nindent 4 . }}
    }
    {{- end }}
{{- end }}
