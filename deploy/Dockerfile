# The image of rendergate, from the repository's root:
#
#     docker build -f deploy/Dockerfile -t rendergate:0.1.0 .
#
# Debian 12 brings HAProxy 2.6 as the checker: run an HAProxy of the same version.
ARG NODE_IMAGE=node:20-bookworm-slim

FROM ${NODE_IMAGE} AS build
WORKDIR /app
COPY package.json package-lock.json ./
RUN npm ci --no-audit --no-fund
COPY scripts/ scripts/
COPY src/ src/
RUN npm run build

FROM ${NODE_IMAGE}
RUN apt-get update \
  && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends haproxy \
  && rm -rf /var/lib/apt/lists/* \
  && useradd --uid 65532 --user-group --no-create-home --home-dir /tmp --shell /usr/sbin/nologin rendergate
WORKDIR /app
COPY --from=build /app/package.json ./
COPY --from=build /app/dist/bin/ dist/bin/
COPY deploy/haproxy/ deploy/haproxy/
COPY deploy/no-network.pl deploy/
ENV NODE_ENV=production
# By number: the kubelet proves runAsNonRoot by it. All files belong to root.
USER 65532:65532
EXPOSE 8443 8081
ENTRYPOINT ["node", "/app/dist/bin/rendergate.js"]
