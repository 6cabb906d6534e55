{{- with .Values.tls.issuerRef }}
{{- $name := include "cartwheel.name" $ }}
{{- $domain := include "cartwheel.domain" $ -}}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "cartwheel.metadata" (list $ "cartwheel" "") | nindent 2 }}
spec:
  secretName: {{ include "cartwheel.tlsSecret" $ }}
  issuerRef:
    {{- toYaml . | nindent 4 }}
  commonName: {{ $name }}
  privateKey: {algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always}
  usages: [digital signature, server auth, client auth]
  dnsNames:
    # With a wildcard, more replicas need no new certificate.
    - "*.{{ $name }}-nodes.{{ $domain }}"
    {{- range list $name (print $name "-gateway") $.Values.service.name | compact }}
    - {{ quote . }}
    - {{ . }}.{{ $.Release.Namespace }}
    - {{ . }}.{{ $.Release.Namespace }}.svc
    - {{ . }}.{{ $domain }}
    {{- end }}
{{- end }}
