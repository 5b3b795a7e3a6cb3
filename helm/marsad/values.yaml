# docs/near-the-data.md explains how to install and use this chart.

# Built from the Dockerfile of this repository, for example registry.example/marsad:0.6.0.
image: ''
imagePullSecrets: []

# One entry of profiles.json, with the addresses as pods see them and a bucket as its first store.
connection: {}

# A Secret whose keys become variables: MARSAD_REDIS_PASSWORD, MARSAD_MONGO_PASSWORD, MARSAD_BACKUP_PASSPHRASE, AWS_ACCESS_KEY_ID, …
secret: ''
# A Secret with TLS files, mounted at /etc/marsad-tls.
tlsSecret: ''
env: {}

# Each becomes a CronJob. `run` holds the words after `marsad run`, and `suspend: true` pauses it.
schedules:
  backup:
    cron: '0 2 * * *'
    timeZone: Etc/UTC
    run: [backup.take]

console:
  # Lets consoles start backups, restores and drills here.
  enabled: true
  # Who gets the rights for that, as the subjects of a RoleBinding: [{ kind: Group, name: dba }]
  subjects: []

# Runs continuous backup as a Deployment.
continuous: false

parts:
  # How many pods copy a backup at a time. With 0 the CronJob's own pod copies everything, and the chart grants no rights.
  count: 0
  # How often Kubernetes retries one index.
  retries: 3
  # The limit of the whole Job.
  deadlineSeconds: 86400

# The consoles' worker, each schedule and continuous backup have a claim for their journals and audit log.
storage:
  size: 1Gi
  className: ''

# For a cloud role that may use the bucket.
serviceAccountAnnotations: {}
resources:
  requests: { cpu: '1', memory: 512Mi }
  limits: { memory: 1Gi }
nodeSelector: {}
tolerations: []
