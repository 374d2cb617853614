import { once } from "node:events";
import { createServer, type Socket } from "node:net";
import { expect, test } from "vitest";
import { ServiceConnections } from "./service-connections.ts";

test("a request that was refused early does not send what its memory holds later", async () => {
  await using server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const connections = new ServiceConnections({});
  const body = Buffer.alloc(32 * 1024 ** 2, 0);
  const url = `http://127.0.0.1:${(server.address() as { port: number }).port}/`;
  const sending = connections.send({ method: "PUT", url, headers: {}, body }, undefined);
  const [socket] = (await once(server, "connection")) as [Socket];
  await once(socket, "readable");
  socket.write("HTTP/1.1 503 Slow\r\ncontent-length: 0\r\n\r\n");
  expect((await sending).status).toBe(503);
  body.fill(255);
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of socket as AsyncIterable<Buffer>) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes >= body.length) break;
  }
  expect([bytes >= body.length, chunks.some((chunk) => chunk.includes(255))]).toEqual([true, false]);
  await connections.close();
});
