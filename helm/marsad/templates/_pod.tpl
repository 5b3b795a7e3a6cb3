{{- define "marsad.name" -}}
{{ .Release.Name | trunc 30 | trimSuffix "-" }}
{{- end }}

{{/* The pod template of every workload. `claim` is empty for a pod that keeps nothing; `createsJobs` gives it the API token. */}}
{{- define "marsad.pod" -}}
{{- $values := .root.Values -}}
{{- $name := include "marsad.name" .root -}}
{{- $defaults := dict "XDG_CONFIG_HOME" "/var/lib/marsad/settings" "XDG_DATA_HOME" "/var/lib/marsad/data" "KUBECONFIG" "/etc/marsad-settings/kubeconfig" -}}
metadata:
  labels:
    app.kubernetes.io/name: marsad
    app.kubernetes.io/instance: {{ .root.Release.Name | quote }}
spec:
  restartPolicy: {{ .restartPolicy }}
  serviceAccountName: {{ $name }}
  automountServiceAccountToken: {{ .createsJobs }}
  enableServiceLinks: false
  terminationGracePeriodSeconds: 120
  securityContext:
    runAsNonRoot: true
    runAsUser: 1000
    fsGroup: 1000
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: { type: RuntimeDefault }
  imagePullSecrets: {{ toJson $values.imagePullSecrets }}
  nodeSelector: {{ toJson $values.nodeSelector }}
  tolerations: {{ toJson $values.tolerations }}
  containers:
    - name: marsad
      image: {{ required "image is required" $values.image | quote }}
      # The settings folder must be writable, and a ConfigMap is not.
      command:
        - sh
        - -ec
        - |
          to="$XDG_CONFIG_HOME/marsad"
          mkdir -p "$to"
          rm -f "$to/parts.json"
          cp -f /etc/marsad-settings/*.json "$to"
          exec marsad "$@"
        - marsad
      args: {{ toJson .args }}
      env:
        {{- range $variable, $value := merge (deepCopy $values.env) $defaults }}
        - { name: {{ quote $variable }}, value: {{ quote $value }} }
        {{- end }}
      {{- with $values.secret }}
      envFrom: [{ secretRef: { name: {{ quote . }} } }]
      {{- end }}
      resources: {{ toJson $values.resources }}
      securityContext:
        readOnlyRootFilesystem: true
        allowPrivilegeEscalation: false
        capabilities: { drop: [ALL] }
      volumeMounts:
        - { name: scratch, mountPath: /tmp }
        - { name: settings, mountPath: /etc/marsad-settings, readOnly: true }
        - { name: data, mountPath: /var/lib/marsad }
        {{- if $values.tlsSecret }}
        - { name: tls, mountPath: /etc/marsad-tls, readOnly: true }
        {{- end }}
  volumes:
    - { name: scratch, emptyDir: {} }
    - { name: settings, configMap: { name: {{ quote $name }} } }
    {{- if .claim }}
    - { name: data, persistentVolumeClaim: { claimName: {{ quote .claim }} } }
    {{- else }}
    - { name: data, emptyDir: {} }
    {{- end }}
    {{- with $values.tlsSecret }}
    - { name: tls, secret: { secretName: {{ quote . }}, defaultMode: 288 } }
    {{- end }}
{{- end }}

{{- define "marsad.claim" -}}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ quote .name }}
  annotations: { helm.sh/resource-policy: keep }
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: {{ quote .root.Values.storage.size }} } }
  {{- with .root.Values.storage.className }}
  storageClassName: {{ quote . }}
  {{- end }}
{{- end }}
