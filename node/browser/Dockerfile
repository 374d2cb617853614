# Image of a browser pod: Debian's Chromium, and the program that starts it for an archive. In the root of the repository:
#
#   docker build -f node/browser/Dockerfile -t localhost/archive-browser .
ARG BASE=docker.io/library/node:26-bookworm-slim

# Tests, the demo and releases replace this stage by the bundle of their checkout: see build/image-files.mjs.
FROM ${BASE} AS build
WORKDIR /source
COPY .npmrc package.json package-lock.json ./
COPY crds/package.json crds/
COPY kube-runtime/package.json kube-runtime/
COPY node/package.json node/
COPY operator/package.json operator/
RUN npm install --no-save --ignore-scripts --cache /tmp/npm && rm -rf /tmp/npm
COPY . .
RUN node build/programs.mjs browser && node build/image-files.mjs browser /image

FROM ${BASE}
# Fonts, because screenshots show squares for scripts without one.
ARG PACKAGES="chromium fonts-liberation fonts-noto-core fonts-noto-cjk fonts-noto-color-emoji"
# A base that has Chromium already is taken as it is.
RUN command -v chromium || { apt-get update && apt-get install --yes --no-install-recommends $PACKAGES \
  && rm -rf /var/lib/apt/lists/*; }
COPY --from=build /image/root /
ARG VERSION=development
ARG REVISION=unknown
LABEL org.opencontainers.image.title="archive-browser" \
  org.opencontainers.image.description="Chromium for the crawls of ArchiveStream web archives" \
  org.opencontainers.image.licenses="Apache-2.0" \
  org.opencontainers.image.version="${VERSION}" \
  org.opencontainers.image.revision="${REVISION}"
# The only folder that the pod can write to.
ENV NODE_ENV=production HOME=/tmp
WORKDIR /tmp
# A number, so that the kubelet can check `runAsNonRoot`.
USER 65532:65532
ENTRYPOINT ["node", "/app/node/browser/dist/main.js"]
