/** Starts a node whose readers get a given replay mode. Its host names are below `localhost`, so it needs no TLS. */
import type { ReplayMode } from "../../../node/src/contract/config/replay-mode.ts";
import { NodeArchive } from "../clients/uploads.ts";
import { freePort } from "../free-port.ts";
import { gzipEach, httpResponse, warcRecord } from "../samples/warc-builder.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "./archive-node-process.ts";

export const CAPTURED_AT = "20240506070809";
const DATE = "2024-05-06T07:08:09Z";
const TYPES: Readonly<Record<string, string>> = {
  css: "text/css",
  js: "text/javascript",
  m3u8: "application/vnd.apple.mpegurl",
  pdf: "application/pdf",
  png: "image/png",
  svg: "image/svg+xml",
  swf: "application/x-shockwave-flash",
  ts: "video/mp2t",
  txt: "text/plain",
};

export interface NodeInMode extends AsyncDisposable {
  readonly node: ArchiveNodeProcess;
  /** Where readers open the archive. */
  readonly url: string;
  /** Stores bodies by URL. The extension decides the type; the default is HTML. */
  readonly store: (bodies: Readonly<Record<string, string | Uint8Array>>) => Promise<void>;
  /** Where readers open a stored page. */
  readonly pageUrl: (url: string) => string;
}

export async function startNodeInMode(mode: ReplayMode): Promise<NodeInMode> {
  const port = await freePort();
  const url = `http://${mode === "SiteHosts" ? "localhost" : "www.archive.localhost"}:${port}`;
  const args = {
    SiteHosts: [],
    ReplayHost: ["--public-url", url, "--replay-host", `http://replay.archive.localhost:${port}`],
    Rewriting: ["--public-url", url],
  }[mode];
  const node = await startArchiveNode({ args: ["--web", `127.0.0.1:${port}`, ...args] });
  return {
    node,
    url,
    store: async (bodies) => {
      const records = Object.entries(bodies).map(([uri, body]) => {
        const type = TYPES[/\.(\w+)$/.exec(uri)?.[1] ?? ""] ?? "text/html; charset=utf-8";
        return warcRecord({ uri, date: DATE, block: httpResponse({ headers: { "Content-Type": type }, body }) });
      });
      await using archive = new NodeArchive(node);
      const { status } = await archive.upload(gzipEach(records));
      if (status !== 201) throw new Error(`the upload was answered with ${status}`);
    },
    pageUrl: (page) => `${url}/default/${CAPTURED_AT}/${page}`,
    [Symbol.asyncDispose]: () => node[Symbol.asyncDispose](),
  };
}
