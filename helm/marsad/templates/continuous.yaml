{{- if .Values.continuous }}
{{- $name := printf "%s-continuous" (include "marsad.name" .) }}
{{- $args := list "backups" "continuous" "run" "--profile" .Values.connection.id }}
{{- $createsJobs := gt (int .Values.parts.count) 0 }}
{{- $pod := include "marsad.pod" (dict "root" . "args" $args "restartPolicy" "Always" "createsJobs" $createsJobs "claim" $name) | fromYaml }}
{{- $_ := set $pod.metadata.labels "app.kubernetes.io/component" "continuous" }}
{{- $_ := set $pod.metadata "annotations" (dict "checksum/settings" (include (print .Template.BasePath "/settings.yaml") . | sha256sum)) }}
{{ include "marsad.claim" (dict "root" . "name" $name) }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ quote $name }}
spec:
  replicas: 1
  strategy: { type: Recreate }
  selector:
    matchLabels: {{ toJson $pod.metadata.labels }}
  template:
    {{- toYaml $pod | nindent 4 }}
{{- end }}
