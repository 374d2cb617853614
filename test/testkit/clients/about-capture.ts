/** Reads the page about a capture, and its evidence, as an anonymous reader. */
import { Agent, request } from "undici";
import type { TestNode } from "../nodes/test-node.ts";

export interface AskedCapture {
  readonly collection: string;
  readonly url: string;
  readonly time: string;
  readonly digest?: string;
}

type Archive = { readonly node: Pick<TestNode, "url" | "caPem"> };

async function download({ node }: Archive, path: string, asked: AskedCapture) {
  await using agents = new AsyncDisposableStack();
  const dispatcher = agents.adopt(new Agent({ connect: { ca: node.caPem } }), (agent) => agent.destroy());
  const address = `${node.url}${path}?${new URLSearchParams({ ...asked }).toString()}`;
  const { statusCode, body } = await request(address, { dispatcher, headers: { accept: "text/html" } });
  return { status: statusCode, bytes: Buffer.from(await body.bytes()) };
}

/** `text` is that of the page's main part, without markup. */
export async function aboutCapture(archive: Archive, asked: AskedCapture) {
  const { status, bytes } = await download(archive, "/_about", asked);
  const page = bytes.toString();
  const main = /<main.*<\/main>/s.exec(page)?.[0] ?? page;
  return { status, page, text: main.replace(/<[^>]*>/g, " ").replace(/\s+/g, " ") };
}

export const evidenceOf = (archive: Archive, asked: AskedCapture) => download(archive, "/_about/evidence", asked);
