# Printed by "rendergate manifests --uninstall". To uninstall:
#
#     kubectl delete --ignore-not-found -f uninstall.yaml
#
# This deletes everything in the namespace rendergate-published. The namespace rendergate stays, with whatever else it holds.
# The CRD stays, because installs share it. After removing the last install:
#
#     kubectl delete crd renderconfigs.rendergate.dev
#
# To stop admission reviews and keep serving traffic, delete only the webhook:
#
#     kubectl delete validatingwebhookconfiguration rendergate
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: rendergate
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: rendergate
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: rendergate-haproxy
  namespace: rendergate
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: rendergate-haproxy
  namespace: rendergate
---
apiVersion: v1
kind: Service
metadata:
  name: rendergate-haproxy-followers
  namespace: rendergate
---
apiVersion: v1
kind: Service
metadata:
  name: rendergate-haproxy
  namespace: rendergate
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rendergate-haproxy
  namespace: rendergate-published
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rendergate-haproxy
  namespace: rendergate-published
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: rendergate-haproxy
  namespace: rendergate
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: rendergate
  namespace: rendergate
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: rendergate
  namespace: rendergate
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: rendergate
  namespace: rendergate
---
apiVersion: v1
kind: Service
metadata:
  name: rendergate-servers
  namespace: rendergate
---
apiVersion: v1
kind: Service
metadata:
  name: rendergate
  namespace: rendergate
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: rendergate-config
  namespace: rendergate
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rendergate-operator
  namespace: rendergate
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rendergate:operator
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rendergate:view-routes
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rendergate
  namespace: rendergate-published
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rendergate
  namespace: rendergate-published
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rendergate
  namespace: rendergate
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rendergate
  namespace: rendergate
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: rendergate
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rendergate
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: rendergate
  namespace: rendergate
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: rendergate-hosts
  namespace: rendergate
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: rendergate-gateways
  namespace: rendergate
---
apiVersion: v1
kind: Namespace
metadata:
  name: rendergate-published
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  name: rendergate
  namespace: rendergate
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: rendergate-applied
  namespace: rendergate
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: adopted-hosts
  namespace: rendergate
---
apiVersion: v1
kind: Secret
metadata:
  name: rendergate-tls
  namespace: rendergate
---
apiVersion: v1
kind: Secret
metadata:
  name: rendergate-quarantine
  namespace: rendergate
---
apiVersion: v1
kind: Secret
metadata:
  name: rendergate-stream
  namespace: rendergate
