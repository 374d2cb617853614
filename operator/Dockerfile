# Image of the operator. In the root of the repository:
#
#   docker build -f operator/Dockerfile -t localhost/archive-operator .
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
RUN node build/programs.mjs operator && node build/image-files.mjs operator /image

FROM ${BASE}
COPY --from=build /image/root /
ARG VERSION=development
ARG REVISION=unknown
LABEL org.opencontainers.image.title="archive-operator" \
  org.opencontainers.image.description="Kubernetes operator for ArchiveStream web archives" \
  org.opencontainers.image.licenses="Apache-2.0" \
  org.opencontainers.image.version="${VERSION}" \
  org.opencontainers.image.revision="${REVISION}"
ENV NODE_ENV=production
# glibc keeps a heap for each thread that asks for memory, and each keeps what was freed: 20 to 30 MB less with one.
ENV MALLOC_ARENA_MAX=1
# Large buffers, such as pages of lists, are mapped one by one, so that their memory is returned.
ENV MALLOC_MMAP_THRESHOLD_=65536
WORKDIR /app
# A number, so that the kubelet can check `runAsNonRoot`. Nothing is written anywhere.
USER 65532:65532
# Both flags trade speed that an operator has no use for against memory:
# - megabytes for young objects, of which the collector keeps up to three times as many: filling caches of 2,000 archives
#   ends at 290 MB with 2, 320 with 8, 420 with the default of 16;
# - the heap may grow by a quarter before a full collection, where the default lets it double or more. Memory is seldom
#   returned: creating 200 archives took 162 MB with 25, 168 MB with 50, and 190 to 244 MB by default, for 13 % (25) and
#   5 % (50) more processor time. With thousands of archives the heap is most of the memory. While the operator is busy,
#   src/start/heap-compaction.ts lets a small heap grow by 40 MB.
ENTRYPOINT ["node", "--max-semi-space-size=4", "--heap-growing-percent=25", "/app/operator/dist/main.js"]
