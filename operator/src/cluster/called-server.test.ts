import { expect, test } from "vitest";
import { calledServer, serviceNamespace } from "./called-server.ts";

test.each([
  ["https://minio.storage.svc", { host: "minio.storage.svc", port: 443 }, "storage"],
  ["http://minio.storage.svc.cluster.local:9000/a", { host: "minio.storage.svc.cluster.local", port: 9000 }, "storage"],
  ["http://minio", { host: "minio", port: 80 }, "archives"],
  ["rediss://user:secret@redis.cache:6380", { host: "redis.cache", port: 6380 }, undefined],
  ["https://s3.eu-west-1.amazonaws.com", { host: "s3.eu-west-1.amazonaws.com", port: 443 }, undefined],
  ["https://192.0.2.1:9000", { host: "192.0.2.1", port: 9000 }, undefined],
  ["https://[2001:db8::1]:9000", { host: "[2001:db8::1]", port: 9000 }, undefined],
])("%s", (url, server, namespace) => {
  expect(calledServer(url)).toEqual(server);
  expect(serviceNamespace(server.host, "archives")).toBe(namespace);
});

test("an invalid URL has no server", () => {
  expect(calledServer("minio:9000 ")).toBeUndefined();
  expect(calledServer("")).toBeUndefined();
});
