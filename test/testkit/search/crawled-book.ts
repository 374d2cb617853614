/**
 * Books as archive files: GNU wget fetches their pages through a loopback proxy that serves the books' hosts. The files
 * resemble those of a web crawl, and each book has its own host.
 */
import { once } from "node:events";
import { createReadStream } from "node:fs";
import { mkdir, readdir, writeFile } from "node:fs/promises";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { wget } from "../samples/wget-crawl.ts";
import { type BookName, openCorpus } from "./documentation-corpus.ts";

export interface CrawledBook {
  /** Paths of uncompressed WARC files. A new one starts after 20 MB. */
  readonly files: readonly string[];
  /** Of the pages in them, without downloads. */
  readonly urls: readonly string[];
}

/**
 * @param parent - receives a folder with the files
 * @param downloads - how many copies of the Node binary are offered as downloads, about 120 MB each
 */
export async function crawledBook(name: BookName, parent: string, downloads = 0): Promise<CrawledBook> {
  const { pages } = await openCorpus([name]);
  const folder = join(parent, name);
  await mkdir(folder);
  const places = new Map(pages.map(({ url, file }) => [url.replace("https:", "http:"), file]));
  const urls = [...places.keys()];
  for (let at = 0; at < downloads; at += 1) places.set(`http://${name}.example.org/downloads/${at}`, process.execPath);
  const list = join(folder, "urls");
  await writeFile(list, [...places.keys()].join("\n"));
  const server = createServer(proxyFor(places)).listen(0, "127.0.0.1");
  await once(server, "listening");
  try {
    const proxy = `http_proxy=http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const warc = [`--warc-file=${join(folder, name)}`, "--no-warc-compression", "--warc-max-size=20M"];
    await wget(["-q", "-i", list, "--delete-after", "--no-directories", "-e", proxy, ...warc], folder);
  } finally {
    server.closeAllConnections();
    server.close();
  }
  const files = (await readdir(folder)).filter((file) => /-\d+\.warc$/.test(file));
  return { files: files.sort().map((file) => join(folder, file)), urls };
}

function proxyFor(places: ReadonlyMap<string, string>): RequestListener {
  return (request, response) => {
    const file = places.get(request.url ?? "");
    if (file === undefined) response.writeHead(404).end();
    else {
      const type = file === process.execPath ? "application/octet-stream" : "text/html; charset=utf-8";
      createReadStream(file).pipe(response.writeHead(200, { "content-type": type }));
    }
  };
}
