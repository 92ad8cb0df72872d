# The Secret of manifests/shop-ingress.yaml. The playground generates its values, so that no private key is committed.
apiVersion: v1
kind: Secret
metadata:
  name: shop-tls
  namespace: shop
type: kubernetes.io/tls
data: { tls.crt: "", tls.key: "" }
