/** The memory that a full port of anonymous readers adds who stop reading, and whether others still get a page. */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { gzipSync, zstdCompressSync } from "node:zlib";
import { HTTP_LIMITS } from "../../../node/src/web/app.ts";
import { anonymousBytes, peakResidentBytes, resetPeak, residentBytes } from "../processes.ts";
import { untilIdle } from "../replay.ts";
import { table } from "../table.ts";
import { filmNode, filmOf, MIB, pathOf, recordOf } from "./film-node.ts";

const AT_ONCE = 32;

/** Each has a loopback network of its own. It takes the first bytes, and no more. */
async function stalled(url: URL, number: number): Promise<Socket> {
  const localAddress = `127.${20 + (number % 200)}.${Math.floor(number / 200)}.1`;
  const socket = connect({ host: url.hostname, port: Number(url.port), localAddress }).on("error", () => undefined);
  socket.write(`GET ${url.pathname} HTTP/1.1\r\nHost: ${url.host}\r\n\r\n`);
  await once(socket, "readable");
  return socket;
}

async function measure(name: string, file: Uint8Array): Promise<(string | number)[]> {
  await using node = await filmNode(file, recordOf("", "<p>Films", "text/html"));
  const { url } = await fetch(node.webUrl + pathOf("film"), { method: "HEAD" });
  await resetPeak(node.pid);
  const before = [await anonymousBytes(node.pid), await residentBytes(node.pid)] as const;
  using sockets = new DisposableStack();
  for (let first = 0; first < HTTP_LIMITS.connections; first += AT_ONCE) {
    const opened = await Promise.all(Array.from({ length: AT_ONCE }, (_, at) => stalled(new URL(url), first + at)));
    for (const socket of opened) sockets.defer(() => socket.destroy());
  }
  await untilIdle(node.pid);
  const added = [(await anonymousBytes(node.pid)) - before[0], (await peakResidentBytes(node.pid)) - before[1]];
  const { status } = await fetch(node.webUrl + pathOf(""));
  return [name, ...added.map((bytes) => Math.round(bytes / 1e6)), status];
}

export async function stalledReaders(): Promise<string> {
  const film = recordOf("film", filmOf(20));
  const rows = [
    await measure("film, uncompressed", film),
    await measure("film, gzip", gzipSync(film)),
    await measure("film, zstd", zstdCompressSync(recordOf("film", randomBytes(20 * MIB)))),
  ];
  return table(
    [`${HTTP_LIMITS.connections} readers of`, "added MB (limit 512)", "at the peak", "status of a page"],
    rows,
  );
}
