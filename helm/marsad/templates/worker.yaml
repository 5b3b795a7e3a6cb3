{{- if .Values.console.enabled }}
{{- $name := printf "%s-worker" (include "marsad.name" .) }}
{{- $args := list "worker" "listen" "127.0.0.1:7411" }}
{{- $createsJobs := gt (int .Values.parts.count) 0 }}
{{ include "marsad.claim" (dict "root" . "name" $name) }}
---
# It never runs by itself: a console creates a Job from it, which ends when it is no longer used.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ quote $name }}
  labels:
    app.kubernetes.io/name: marsad
    app.kubernetes.io/component: worker
    connection: {{ quote .Values.connection.id }}
spec:
  schedule: '@yearly'
  suspend: true
  jobTemplate:
    spec:
      # A person decides how an interrupted run goes on.
      backoffLimit: 0
      ttlSecondsAfterFinished: 86400
      template:
        {{- include "marsad.pod" (dict "root" . "args" $args "restartPolicy" "Never" "createsJobs" $createsJobs "claim" $name) | nindent 8 }}
{{- with .Values.console.subjects }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ quote $name }}
rules:
  - { apiGroups: [batch], resources: [cronjobs], verbs: [list] }
  - { apiGroups: [batch], resources: [jobs], verbs: [create] }
  - { apiGroups: [batch], resources: [jobs], verbs: [get, delete], resourceNames: [{{ quote $name }}] }
  - { apiGroups: [''], resources: [pods], verbs: [list] }
  - { apiGroups: [''], resources: [pods/log], verbs: [get] }
  - { apiGroups: [''], resources: [pods/portforward], verbs: [get, create] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ quote $name }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ quote $name }} }
subjects: {{ toJson . }}
{{- end }}
{{- end }}
