apiVersion: v2
name: marsad
description: Backups of Redis and MongoDB into a bucket, taken next to the data
version: 0.6.0
appVersion: 0.6.0
kubeVersion: '>=1.29.0-0'
