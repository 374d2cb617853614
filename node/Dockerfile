# Image of an archive node. In the root of the repository:
#
#   docker build -f node/Dockerfile -t localhost/archive-node .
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
RUN node build/programs.mjs node && node build/image-files.mjs node /image

FROM ${BASE} AS program
COPY --from=build /image/root /
# A new volume takes its owner from this folder.
COPY --chown=65532:65532 --from=build /image/state /var/lib
ARG VERSION=development
ARG REVISION=unknown
LABEL org.opencontainers.image.title="archive-node" \
  org.opencontainers.image.description="Web archive that stores, searches, replays and shares WARC files" \
  org.opencontainers.image.licenses="Apache-2.0" \
  org.opencontainers.image.version="${VERSION}" \
  org.opencontainers.image.revision="${REVISION}"
# As bin/archive-node sets them: what an idle archive takes is mostly young generations and heaps of threads.
ENV NODE_ENV=production MALLOC_ARENA_MAX=2 NODE_OPTIONS=--max-semi-space-size=8
ENV MALLOC_MMAP_THRESHOLD_=524288 MALLOC_TRIM_THRESHOLD_=4194304
WORKDIR /app
# A number, so that the kubelet can check `runAsNonRoot`. Nothing is written outside the volumes.
USER 65532:65532
VOLUME /var/lib/archive-node
EXPOSE 8080 8443
ENTRYPOINT ["node", "/app/node/dist/main.js"]
# The image has a default configuration at this path.
CMD ["serve", "--config", "/etc/archive-node/config/config.json"]

# Node keeps compiled code for later starts, which pods cannot do: they write nothing here. So a node is started and stopped once
# while the image is built. With another user or kind of processor it starts as if there were nothing. Releases leave this out: it
# gives other bytes each time, and cannot be done for another kind of processor.
FROM program
USER 0
RUN ["node", "-e", "fs.mkdirSync('/app/compiled'); fs.chownSync('/app/compiled', 65532, 65532)"]
ENV NODE_COMPILE_CACHE=/app/compiled
USER 65532:65532
RUN ["node", "-e", "const first = child_process.spawn('node', ['/app/node/dist/main.js', 'serve', '--data', '/tmp/first']); first.stdout.once('data', () => first.kill()); first.once('exit', () => fs.rmSync('/tmp/first', { recursive: true }))"]
