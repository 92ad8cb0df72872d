# Ports 80 and 443 of this machine lead to the node ports in values.yaml.
apiVersion: kind.x-k8s.io/v1alpha4
kind: Cluster
name: rendergate
nodes:
  - role: control-plane
    extraPortMappings:
      - { listenAddress: 127.0.0.1, hostPort: 80, containerPort: 30080 }
      - { listenAddress: 127.0.0.1, hostPort: 443, containerPort: 30443 }
