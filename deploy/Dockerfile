# The image of rendergate, from the repository's root:
#
#     docker build -f deploy/Dockerfile -t rendergate:0.2.0 .
#
# Debian 13 provides HAProxy 3.0 LTS. The checker and the proxy both run from this image, so they are the same build.
ARG NODE_IMAGE=node:24-trixie-slim

FROM ${NODE_IMAGE} AS build
WORKDIR /app
COPY package.json package-lock.json ./
RUN npm ci --ignore-scripts --no-audit --no-fund
COPY scripts/ scripts/
COPY src/ src/
COPY web/ web/
COPY deploy/haproxy/ deploy/haproxy/
COPY deploy/frozen/ deploy/frozen/
RUN npm run build

FROM ${NODE_IMAGE}
RUN apt-get update \
  && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends ca-certificates haproxy \
  && rm -rf /var/lib/apt/lists/* \
  && useradd --uid 65532 --user-group --no-create-home --home-dir /tmp --shell /usr/sbin/nologin rendergate
WORKDIR /app
COPY --from=build /app/package.json ./
COPY --from=build /app/dist/bin/ dist/bin/
COPY LICENSE ./
COPY deploy/haproxy/ deploy/haproxy/
COPY deploy/frozen/ deploy/frozen/
COPY deploy/chart/ deploy/chart/
COPY deploy/no-network.pl deploy/
ENV NODE_ENV=production
# By number: the kubelet proves runAsNonRoot by it. All files belong to root.
USER 65532:65532
EXPOSE 8443 8081
ENTRYPOINT ["node", "/app/dist/bin/rendergate.js"]
