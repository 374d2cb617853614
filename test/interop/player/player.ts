/** Opens a WACZ file in ReplayWeb.page, embedded in a page that is served with the file. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { Browser, BrowserContext } from "playwright-core";
import { type SiteHandler, startWebsite } from "../../testkit/servers/website.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { playerProgram } from "./programs.ts";

export interface Shown {
  readonly status: number;
  readonly text: string;
}

export interface Player extends AsyncDisposable {
  /** What the player has for an address and a time, without rewriting. */
  readonly get: (url: string, timestamp: string) => Promise<Shown>;
}

/** The part of a frame's address that comes before the time and the archived address. */
const REPLAY_PREFIX = /^.*?\/replay\/w\/.*?\/(?=\d*mp_\/)/;

/** Collects the paths whose responses have status 200, each with its text. */
export function loadedIn(context: BrowserContext): ReadonlyMap<string, string> {
  const loaded = new Map<string, string>();
  context.on("response", async (response) => {
    const name = new URL(response.url()).pathname.split("/").at(-1) ?? "";
    if (response.status() === 200) loaded.set(name, await response.text().catch(() => ""));
  });
  return loaded;
}

/** Each player has an empty database, and so knows only the parts of the index that it has asked for. */
export async function openPlayer(
  browser: Browser,
  wacz: Buffer,
  first: { readonly url: string; readonly timestamp: string },
): Promise<Player & { readonly loaded: ReadonlyMap<string, string> }> {
  await using open = new AsyncDisposableStack();
  const folder = await playerProgram();
  const script = async (name: string) => served("text/javascript", await readFile(join(folder, name)));
  const files: Record<string, string | SiteHandler> = {
    "/install": "",
    "/": `<meta charset="utf-8"><script src="/ui.js"></script>
      <replay-web-page style="height:600px" source="/a.wacz" url="${first.url}" ts="${first.timestamp}"></replay-web-page>`,
    "/ui.js": await script("ui.js"),
    "/replay/sw.js": await script("sw.js"),
    "/a.wacz": served("application/wacz", wacz),
  };
  const site = open.use(await startWebsite((path) => files[path.split("?")[0] ?? ""]));
  const context = open.use(await browser.newContext());
  const loaded = loadedIn(context);
  const page = await context.newPage();
  // The player can hang if its frame loads while its service worker is being activated.
  await page.goto(`${site.url}/install`);
  const worker = `navigator.serviceWorker.register("/replay/sw.js?serveIndex=1").then(({ active }) => active?.state)`;
  await waitUntil("the service worker", async () => (await page.evaluate(worker)) === "activated", {
    deadlineMs: 60_000,
  });
  await page.goto(site.url);
  const replayed = () => page.frames().find((frame) => REPLAY_PREFIX.test(frame.url()));
  await waitUntil("the player to show a page", () => replayed() !== undefined, { deadlineMs: 60_000 });
  const prefix = REPLAY_PREFIX.exec(replayed()?.url() ?? "")?.[0];
  const controls = replayed()?.parentFrame() ?? page.mainFrame();
  const get = (url: string, timestamp: string) =>
    controls.evaluate(async (address) => {
      const answer = await fetch(address, { redirect: "manual", cache: "no-store" });
      return { status: answer.status, text: await answer.text() };
    }, `${prefix}${timestamp}id_/${url}`);
  const held = open.move();
  return { loaded, get, [Symbol.asyncDispose]: () => held.disposeAsync() };
}

function served(type: string, bytes: Buffer): SiteHandler {
  return (request, response) => {
    const [, start, end] = /^bytes=(\d+)-(\d*)$/.exec(request.headers.range ?? "") ?? [];
    const part = start === undefined ? bytes : bytes.subarray(Number(start), end ? Number(end) + 1 : undefined);
    const range = start && { "content-range": `bytes ${start}-${Number(start) + part.length - 1}/${bytes.length}` };
    const headers = { "content-type": type, "content-length": part.length, "accept-ranges": "bytes", ...range };
    response.writeHead(start === undefined ? 200 : 206, headers).end(part);
  };
}
