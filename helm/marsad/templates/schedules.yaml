{{- range $key, $schedule := .Values.schedules }}
{{- if has $key (list "worker" "continuous") }}
{{- fail (printf "schedules.%s: the chart uses this name itself" $key) }}
{{- end }}
{{- $name := printf "%s-%s" (include "marsad.name" $) $key }}
{{- $run := required (printf "schedules.%s.run is required" $key) $schedule.run }}
{{- $createsJobs := and (gt (int $.Values.parts.count) 0) (not (has (first $run) (list "backup.verify" "backup.retain" "backup.copy" "backup.drill"))) }}
{{- $args := concat (list "run") $run (list "--profile" $.Values.connection.id "--json") }}
---
{{ include "marsad.claim" (dict "root" $ "name" $name) }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ quote $name }}
spec:
  schedule: {{ required (printf "schedules.%s.cron is required" $key) $schedule.cron | quote }}
  timeZone: {{ $schedule.timeZone | default "Etc/UTC" | quote }}
  suspend: {{ $schedule.suspend | default false }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # Only a backup is safe to start again without a person.
      backoffLimit: {{ if eq (first $run) "backup.take" }}2{{ else }}0{{ end }}
      template:
        {{- include "marsad.pod" (dict "root" $ "args" $args "restartPolicy" "Never" "createsJobs" $createsJobs "claim" $name) | nindent 8 }}
{{- end }}
