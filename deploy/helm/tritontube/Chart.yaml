apiVersion: v2
name: tritontube
description: A video platform, in one pod or as a cluster. See docs/run/kubernetes.md.
version: 0.7.0
appVersion: 0.7.0
kubeVersion: ">=1.27.0-0"
