/** Fills an archive with content, so that every web page has something to show, and lists these pages. */

import type { LoggedIn } from "../clients/logged-in.ts";
import { addPeer, sendNodeCommand } from "../clients/running-node.ts";
import { NodeArchive, sha256Of } from "../clients/uploads.ts";
import { freePort } from "../free-port.ts";
import { pngImage } from "../samples/png-image.ts";
import { gzipEach, httpResponse, warcRecord } from "../samples/warc-builder.ts";
import { waitUntil } from "../wait-until.ts";
import type { TestNode } from "./test-node.ts";

const HOME = "http://town.example.org/";
const LONG = `${HOME}council/${"minutes-and-resolutions-".repeat(6)}2014.html`;
const WITHDRAWN = `${HOME}staff`;
const EXCLUDED = `${HOME}internal`;

const capture = (uri: string, day: string, title: string) =>
  warcRecord({
    uri,
    date: `${day}T07:08:09Z`,
    block: httpResponse({ body: `<!doctype html><title>${title}</title><p>${title}: the town council met on ${day}.` }),
  });
const FILE = gzipEach([
  ...["2012-03-04", "2014-05-06", "2014-11-20", "2021-02-03"].map((day) => capture(HOME, day, "Town hall")),
  capture(LONG, "2014-06-01", "Minutes and resolutions"),
  capture("http://news.example.net/flood", "2013-06-04", "Flood in the old town"),
  capture(WITHDRAWN, "2014-06-01", "Staff"),
]);

/** Add the path of every new page here. */
export const SAMPLE_PAGES: readonly string[] = [
  "/",
  "/search?q=council",
  "/search?q=council+year:2014&collection=town",
  "/search?q=council&sort=oldest&from=2010",
  "/search?q=town.example.org",
  "/search?q=zebra",
  "/search?q=%22%22",
  "/town/",
  "/town/?q=zebra&sort=title",
  "/_files?collection=town",
  "/_site/report?collection=town",
  "/search?q=minutes+since",
  "/_site?collection=town&host=town.example.org",
  "/_site?collection=town&host=unknown.example.org",
  "/_site/lists",
  "/_site/import",
  "/_trials",
  "/_trials?collection=town",
  "/_site/notes?collection=town",
  "/_site/notes?collection=town&host=town.example.org",
  "/charts?collection=town",
  `/town/2014*/${HOME}`,
  `/town/*/${HOME}*`,
  `/town/20140506070809/${HOME}#rewritten`,
  `/town/2014/${HOME}unknown`,
  `/town/2014/${WITHDRAWN}`,
  `/town/2014/${EXCLUDED}`,
  `/_watch?collection=town&url=${HOME}`,
  "/_watch?q=council",
  `/_compare?collection=town&url=${HOME}`,
  `/_compare?collection=memento&url=${HOME}&before=20120304070809&after=20210203070809&show=pages`,
  `/_compare/phrase?collection=town&url=${HOME}&phrase=met+on+2014`,
  `/_compare/step?collection=town&url=${HOME}&time=20210203070809&to=change`,
  "/_cite",
  `/_cite?collection=town&time=20140506070809&url=${HOME}`,
  `/_cite?url=${HOME}&time=20140506070809&digest=sha256:${"0".repeat(64)}`,
  `/_about?collection=town&time=20140506070809&url=${HOME}`,
  `/_about?collection=town&time=20140506070800&url=${HOME}`,
  "/unknown/",
  "/login",
  "/login?code=used",
  "/manage",
  "/upload",
  "/_collections",
  "/collection",
  "/collection?name=town&saved",
  "/collection?name=default",
  "/tags?collection=town&tag=politics",
  `/tags?collection=town&url=${HOME}`,
  `/withdraw?collection=town&hash=${sha256Of(FILE)}`,
  `/withdraw-page?collection=town&address=${HOME}*`,
  `/_takedown?collection=town&id=${sha256Of(Buffer.from(JSON.stringify([WITHDRAWN, "", ""]))).slice(0, 16)}`,
  "/withdrawal-requests",
  "/_trash",
  "/_trash/erase?collection=drafts",
  "/tokens",
  "/sources",
  "/source?type=s3",
  "/notifications",
  "/notification?type=email",
  "/_watches",
  "/_watches/edit?kind=search",
  "/roles",
  "/relay",
  "/_appearance",
  "/_languages",
  "/other-archives",
  "/archive-copies",
  "/identity",
  "/restore",
  "/unknown-files",
  "/changes",
  "/state",
  "/_decisions",
  "/_groups",
  "/_group?name=heritage",
  "/peers",
  `/peer?id=${"ab".repeat(32)}`,
  "/invitations",
  "/mirrors",
  "/mirrors/offers",
  `/mirror/new?peer=${"ab".repeat(32)}&collection=news`,
  `/connected?id=${"ab".repeat(32)}`,
  "/copies",
  "/copies?collection=town",
  "/policies",
  "/policy",
  "/policy?name=copies",
  "/crawls",
  "/crawls/new",
  "/crawls/sessions",
  "/coverage",
  "/campaigns",
  "/campaigns/new",
  "/campaign?name=rescue",
  "/campaigns/settings?name=rescue",
  "/campaigns/omissions?name=rescue",
  `/save/${HOME}`,
  "/checks",
  `/check?collection=town&timestamp=20140506070809&url=${HOME}`,
];

export async function addSampleContent(node: TestNode, person: LoggedIn): Promise<void> {
  const send = async (path: string, fields: Readonly<Record<string, string | Blob>>) => {
    const status = await person.send("/tokens", path, fields);
    if (status >= 400) throw new Error(`POST ${path} returned ${status}`);
  };
  await using archive = new NodeArchive(node);
  await addPeer(node, { url: `https://127.0.0.1:${await freePort()}`, nodeId: "ab".repeat(32) });
  await sendNodeCommand(node.dataDir, "peer-invite", { name: "City archive" });
  await sendNodeCommand(node.dataDir, "policy-add", { name: "copies", include: ["default"], intervalSeconds: 300 });
  await send("/collection", { name: "town", access: "Public", exclude: EXCLUDED, do: "save" });
  const description = {
    title: "Town history",
    text: "Websites of the town.",
    language: "en",
    contact: "a@example.org",
  };
  await send("/collection", { name: "town", ...description, featured: "on" });
  const stripes = Buffer.from(Array.from({ length: 64 * 32 }, (_, index) => 60 + 2 * (index % 64)));
  await send("/collection/image?name=town", { image: new Blob([Buffer.from(pngImage(64, 32, stripes))]) });
  await archive.upload(FILE, "town");
  await send("/tags", { collection: "town", url: HOME, tags: "politics\nauthor: Jane Smith" });
  await send("/_site/notes", { collection: "town", host: HOME, description: "Minutes since 2012.", show: "featured" });
  await send("/withdraw-page", { collection: "town", address: WITHDRAWN, reason: "Privacy", tell: "on", ask: "on" });
  await send("/_groups", { name: "heritage", space: "1 GB" });
  await send("/_group/place", { name: "heritage", collection: "town", copies: "3" });
  await send("/tokens", { name: "Reading room", role: "reader", collection: "town", days: "30" });
  await sendNodeCommand(node.dataDir, "collection-add", { name: "drafts", access: "Private" });
  await sendNodeCommand(node.dataDir, "collection-remove", { name: "drafts", trash: true });
  // Without capacity, nothing is fetched.
  await send("/campaigns/new", { name: "rescue", collection: "town", seeds: HOME, capacity: "0" });
  const shows = (path: string, text: string) => async () => (await person.get(path)).text.includes(text);
  await waitUntil("the file to be searchable", shows("/_files?collection=town", "Searchable"), { deadlineMs: 60_000 });
  await waitUntil("the sites to be listed", shows("/town/", "2 sites"), { deadlineMs: 60_000 });
  await waitUntil("the peer to fail", shows("/state", "Connection failed"), { deadlineMs: 60_000 });
}
