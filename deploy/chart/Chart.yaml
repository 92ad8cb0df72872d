apiVersion: v2
name: rendergate
description: HAProxy Ingress controller whose admission webhook checks the rendered configuration before a change is stored
type: application
version: 0.8.0
appVersion: "0.8.0"
kubeVersion: ">=1.30.0-0"
keywords: [ingress, haproxy, admission-webhook]
