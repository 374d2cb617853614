# Image of an archive node. The context is made by test/cluster/images.mjs: `app` holds the bundle of the node.
ARG BASE=docker.io/library/node:24-bookworm-slim
FROM ${BASE} AS program
COPY app /app
# As bin/archive-node sets them: what an idle archive takes is mostly young generations and heaps of threads.
ENV NODE_ENV=production MALLOC_ARENA_MAX=2 NODE_OPTIONS=--max-semi-space-size=8
ENV MALLOC_MMAP_THRESHOLD_=524288 MALLOC_TRIM_THRESHOLD_=4194304
WORKDIR /app
# A number, so that the kubelet can check `runAsNonRoot`. Nothing is written outside the volumes.
USER 65532:65532
ENTRYPOINT ["node", "/app/node/dist/main.js"]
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
