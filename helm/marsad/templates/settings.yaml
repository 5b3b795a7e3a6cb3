{{- $name := include "marsad.name" . }}
{{- $stores := .Values.connection.stores | default list }}
{{- if or (empty $stores) (ne (first $stores).kind "s3") }}
{{- fail "connection is required, and its first store must be a bucket" }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ quote $name }}
data:
  profiles.json: {{ dict "version" 1 "profiles" (list .Values.connection) | toJson | quote }}
  continuous.json: {{ dict "version" 1 "connections" (list (dict "id" .Values.connection.id "enabled" .Values.continuous)) | toJson | quote }}
  {{- with .Values.parts }}
  {{- if gt (int .count) 0 }}
  {{- $pod := include "marsad.pod" (dict "root" $ "args" (list "worker" "part") "restartPolicy" "Never" "createsJobs" false) | fromYaml }}
  {{- $job := dict "template" $pod "backoffLimitPerIndex" .retries "maxFailedIndexes" 0 "activeDeadlineSeconds" .deadlineSeconds "ttlSecondsAfterFinished" 86400 }}
  {{- $place := dict "context" "pod" "namespace" $.Release.Namespace }}
  parts.json: {{ dict "count" .count "place" $place "namePrefix" (printf "%s-part" $name) "job" $job | toJson | quote }}
  kubeconfig: |
    clusters:
      - name: pod
        cluster:
          server: https://kubernetes.default.svc
          certificate-authority: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt
    users:
      - { name: pod, user: { tokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token } }
    contexts:
      - { name: pod, context: { cluster: pod, user: pod } }
  {{- end }}
  {{- end }}
