import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

export const INGRESS = `apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: web
  annotations:
    rendergate.dev/ssl-redirect: "false"
spec:
  ingressClassName: edge
  rules:
    - host: shop.example.org
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service: { name: web, port: { number: 80 } }
`;

export const SOPS_SECRET = `apiVersion: v1
kind: Secret
metadata: { name: tls }
type: kubernetes.io/tls
data:
  tls.key: ENC[AES256_GCM,data:AAAA,type:str]
sops: { version: 3.9.0 }
`;

export function writeTree(root: string, files: Readonly<Record<string, string | Buffer>>): string {
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), content);
  }
  return root;
}
