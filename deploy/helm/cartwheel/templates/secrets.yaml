{{- /*
A Job generates the Secrets, because a template's random values would change each time that a tool such as Argo CD renders
it, and a new cluster secret locks out every restarted pod. For the same reason, only an installation makes the cluster's Secret.
*/}}
{{- $name := include "cartwheel.name" . }}
{{- $needsBackupUser := and .Values.backup.createUser (not (lookup "v1" "Secret" .Release.Namespace (print $name "-backup-user"))) }}
{{- if and .Values.auth.generate (or (include "cartwheel.installs" .) $needsBackupUser) }}
{{- $metadata := include "cartwheel.metadata" (list . "cartwheel-secrets" "-secrets") }}
{{- $hook := dict "helm.sh/hook" "pre-install,pre-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- $metadata | nindent 2 }}
  annotations:
    {{- toYaml $hook | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- $metadata | nindent 2 }}
  annotations:
    {{- toYaml $hook | nindent 4 }}
rules:
  - {apiGroups: [""], resources: [secrets], verbs: [create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- $metadata | nindent 2 }}
  annotations:
    {{- toYaml $hook | nindent 4 }}
    helm.sh/hook-weight: "1"
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-secrets}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}-secrets}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- $metadata | nindent 2 }}
  annotations:
    {{- toYaml $hook | nindent 4 }}
    helm.sh/hook-weight: "2"
spec:
  backoffLimit: 3
  template:
    metadata:
      labels:
        {{- include "cartwheel.selector" (list . "cartwheel-secrets") | nindent 8 }}
        {{- include "cartwheel.extra" (list 8 .Values.podLabels) }}
    spec:
      restartPolicy: Never
      serviceAccountName: {{ $name }}-secrets
      {{- include "cartwheel.pod" (list . .Values) | nindent 6 }}
      containers:
        - name: secrets
          {{- include "cartwheel.container" . | nindent 10 }}
          command:
            - sh
            - -ec
            - |
              {{- include "cartwheel.apiFunction" . | nindent 14 }}
              create() { # name, further members of stringData, keys
                name=$1 data=$2
                shift 2
                for key; do
                  data="$data${data:+,}\"$key\":\"`od -An -vtx1 -N32 /dev/urandom | tr -d ' \n'`\""
                done
                status=`printf '{"metadata":{"name":"%s"},"stringData":{%s}}' "$name" "$data" |
                  api /api/v1/namespaces/{{ .Release.Namespace }}/secrets -H 'Content-Type: application/json' -d @- \
                    -o /dev/null -w '%{http_code}'`
                case $status in
                  201) echo "created the Secret $name" ;;
                  409) echo "kept the Secret $name" ;;
                  *) echo "could not create the Secret $name: Kubernetes answers $status"; exit 1 ;;
                esac
              }
              {{- if include "cartwheel.installs" . }}
              tls=
              {{- if include "cartwheel.generatesTls" . }}
              cd /tmp
              certify() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3650 "$@" 2>/dev/null; }
              certify -subj /CN=cartwheel-ca -keyout ca.key -out ca.crt -addext keyUsage=critical,keyCertSign
              certify -subj /CN=cartwheel -CA ca.crt -CAkey ca.key -keyout tls.key -out tls.crt -addext basicConstraints=CA:false \
                -addext 'subjectAltName=DNS:*.{{ $name }}-nodes.{{ include "cartwheel.domain" . }}'
              tls='"tls-cluster":"yes","tls-cert-file":"/etc/cartwheel-peers/tls.crt","tls-key-file":"/etc/cartwheel-peers/tls.key"'
              tls="$tls"',"tls-ca-cert-file":"/etc/cartwheel-peers/ca.crt"'
              for file in ca.crt ca.key tls.crt tls.key; do
                pem=`tr '\n' '|' <$file`
                tls="$tls,\"$file\":\"$pem\""
              done
              tls=`printf %s "$tls" | sed 's/|/\\\\n/g'`
              {{- end }}
              create {{ $name }} "$tls" cluster-secret password
              {{- end }}
              {{- if $needsBackupUser }}
              create {{ $name }}-backup-user "" password
              {{- end }}
          resources:
            requests: {cpu: 50m, memory: 64Mi}
            limits: {memory: 64Mi}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tmp
          emptyDir: {medium: Memory}
{{- end }}
