# Two replicas, like the chart's proxies. This provider is the one that has canaries and cookie affinity for Ingresses.
apiVersion: v1
kind: Namespace
metadata: { name: traefik }
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: { name: nginx }
spec: { controller: k8s.io/ingress-nginx }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: traefik }
rules:
  - apiGroups: ['', discovery.k8s.io, networking.k8s.io]
    resources: [configmaps, endpointslices, ingressclasses, ingresses, namespaces, pods, secrets, services]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: traefik }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: traefik }
subjects: [{ kind: ServiceAccount, namespace: traefik, name: default }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { namespace: traefik, name: traefik }
spec:
  replicas: 2
  selector:
    matchLabels: { app.kubernetes.io/component: traefik }
  template:
    metadata:
      labels: { app.kubernetes.io/component: traefik }
    spec:
      containers:
        - name: traefik
          image: example.com/traefik:test
          args:
            - --entrypoints.web.address=:8080
            - --providers.kubernetesingressnginx
            - --global.checknewversion=false
            - --global.sendanonymoususage=false
          resources:
            requests: { cpu: 250m }
