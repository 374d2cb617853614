/**
 * Replay in Firefox, in every mode. The original server is reachable, but must get no connection.
 *
 * @module-tag system
 */
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { ReplayMode } from "../../../node/src/contract/config/replay-mode.ts";
import { type Firefox, hasFirefox, openFirefox, type Tab } from "../../testkit/clients/firefox.ts";
import { type NodeInMode, startNodeInMode } from "../../testkit/nodes/replay-modes.ts";
import { flashSite, PLAYED } from "../../testkit/samples/flash-pages.ts";

const WAIT_MS = 60_000;
const PICTURE = '<svg xmlns="http://www.w3.org/2000/svg" width="7" height="7"/>';
/** Where the archived page runs. */
const HOSTS: Readonly<Record<ReplayMode, RegExp>> = {
  SiteHosts: /^http:\/\/\d{14}---/,
  ReplayHost: /^http:\/\/replay\./,
  Rewriting: /^http:\/\/www\.archive\..*mp_\//,
};
const REPORT = `<p id="done"></p><script>
const done = [];
const report = (name) => { done.push(name); document.getElementById("done").textContent = done.sort().join(" "); };
</script>`;

const application = (live: string) => ({
  [`${live}/app?q=moss`]: `<!doctype html><title>Moss</title><link rel="stylesheet" href="${live}/style.css">
<a href="${live}/next">next</a>${REPORT}<script>
addEventListener("load", () => getComputedStyle(document.body).color === "rgb(0, 128, 0)" && report("style"));
addEventListener("message", ({ data }) => /^(frame|inner)$/.test(data) && report(data));
if (location.pathname + location.search === "/app?q=moss") report("location");
fetch("${live}/data.txt").then((answer) => answer.text()).then(report);
const request = new XMLHttpRequest();
request.open("GET", "/request.txt");
request.onload = () => report(request.responseText);
request.send();
Object.assign(new Image(), { onload: () => report("image"), src: "https://other.example/leaf.svg" });
import("/module.js").then(({ name }) => report(name));
document.cookie = "kind=moss";
localStorage.setItem("kind", "moss");
if (document.cookie.includes("kind=moss") && localStorage.getItem("kind") === "moss") report("storage");
new Worker("/worker.js").onmessage = ({ data }) => report(data);
</script><iframe src="${live}/frame"></iframe>
<iframe srcdoc="<img src='https://other.example/leaf.svg' onload='parent.postMessage(&quot;inner&quot;, &quot;*&quot;)'><img src='${live}/lost.png'>"></iframe>`,
  [`${live}/editor`]: `<!doctype html>${REPORT}<iframe id="text"></iframe><script>
const view = document.getElementById("text").contentWindow;
view.document.write("<body contenteditable>fern");
view.document.close();
setTimeout(() => {
  view.document.addEventListener("input", () => report(view.document.body.innerHTML));
  view.getSelection().selectAllChildren(view.document.body);
  view.focus();
  view.document.execCommand("bold");
});
</script>`,
  [`${live}/style.css`]: "body { color: green }",
  [`${live}/data.txt`]: "fetch",
  [`${live}/request.txt`]: "request",
  [`${live}/module.js`]: `export { name } from "${live}/name.js";`,
  [`${live}/name.js`]: 'export const name = "module";',
  [`${live}/worker.js`]: `fetch("${live}/worker.txt").then((answer) => answer.text()).then((text) => postMessage(text));`,
  [`${live}/worker.txt`]: "worker",
  [`${live}/frame`]: '<script>parent.postMessage("frame", "*")</script>',
  [`${live}/next`]: '<!doctype html><title>Next</title><p id="done">next</p>',
  "https://other.example/leaf.svg": PICTURE,
});

/** The address is put together at run time, so that the server cannot rewrite it. */
const leaving = (live: string) => ({
  [`${live}/requests`]: `<!doctype html><title>Requests</title>${REPORT}<script>
const live = atob("${btoa(live)}");
const add = (tag, properties) => document.body.appendChild(Object.assign(document.createElement(tag), properties));
const ended = (target) => new Promise((end) => { target.onload = target.onerror = target.onclose = target.onmessage = end; });
const attempts = [
  () => fetch(live + "/fetch", { mode: "no-cors" }),
  () => import(live + "/module.js"),
  () => ended(add("img", { src: live + "/image" })),
  () => ended(add("script", { src: live + "/script" })),
  () => ended(add("link", { rel: "stylesheet", href: live + "/style" })),
  () => ended(new WebSocket(live.replace("http", "ws"))),
  () => { const source = new EventSource(live + "/events"); return ended(source).then(() => source.close()); },
  () => ended(new Worker(URL.createObjectURL(new Blob([\`fetch("\${live}/worker").finally(() => postMessage(0))\`])))),
  () => navigator.sendBeacon(live + "/beacon"),
  () => add("iframe", { src: live + "/frame" }),
  () => add("iframe", { srcdoc: \`<img src="\${live}/srcdoc">\` }),
  () => add("iframe", {}).contentDocument.write(\`<img src="\${live}/written">\`),
  () => add("iframe", {}).contentWindow.fetch(live + "/blank"),
  () => add("object", { data: live + "/object" }),
  () => add("video", { src: live + "/video", preload: "auto" }),
  () => add("link", { rel: "prefetch", href: live + "/prefetch" }),
  () => add("div", { style: \`height: 9px; background: url(\${live}/background)\` }),
];
Promise.allSettled(attempts.map(async (attempt) => attempt())).then(() => fetch("/data.txt")).then(() => report("tried"));
</script>`,
  [`${live}/assigns`]: `<!doctype html><script>location.href = atob("${btoa(`${live}/next`)}")</script>`,
  [`${live}/refreshes`]: `<!doctype html><meta http-equiv="refresh" content="0; url=${live}/next">`,
  [`${live}/submits`]: `<!doctype html><form></form><script>
document.forms[0].action = atob("${btoa(`${live}/next`)}");
document.forms[0].submit();
</script>`,
});

const expectText = (tab: Tab, id: string, text: string) =>
  expect
    .poll(() => tab.evaluate(`document.getElementById("${id}")?.textContent`), { timeout: WAIT_MS, interval: 250 })
    .toBe(text);

describe.skipIf(!hasFirefox())("in Firefox", { timeout: 3 * WAIT_MS }, () => {
  const held = new AsyncDisposableStack();
  let firefox: Firefox;
  let live: string;
  /** The first line of each request that reached the original server. */
  let leaked: string[] = [];
  beforeAll(async () => {
    const server = createServer((socket) => {
      const at = leaked.push("a connection") - 1;
      socket.on("error", () => socket.destroy());
      socket.once("data", (data) => {
        leaked[at] = String(data).split("\r", 1)[0] ?? "";
        socket.destroy();
      });
    }).listen(0, "127.0.0.1");
    held.defer(() => void server.close());
    await once(server, "listening");
    live = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    firefox = held.use(await openFirefox());
  }, 2 * WAIT_MS);
  afterAll(() => held.disposeAsync());

  describe.each(["SiteHosts", "ReplayHost", "Rewriting"] as const)("%s", (mode) => {
    let archive: NodeInMode;
    const open = (path: string) => {
      leaked = [];
      return firefox.open(archive.pageUrl(live + path));
    };
    beforeAll(async () => {
      archive = held.use(await startNodeInMode(mode));
      await archive.store({ ...application(live), ...leaving(live), ...flashSite(live) });
    }, 2 * WAIT_MS);

    test("an application runs, and its links stay in the archive", {
      tags: mode === "SiteHosts" ? [] : "full",
    }, async () => {
      const tab = await open("/app?q=moss");
      await expectText(tab, "done", "fetch frame image inner location module request storage style worker");
      expect(await tab.evaluate("location.href")).toMatch(HOSTS[mode]);
      await tab.click("a");
      await expectText(tab, "done", "next");
      expect(leaked).toEqual([]);
    });

    test("no request of a script reaches the live web", { tags: "full" }, async () => {
      await expectText(await open("/requests"), "done", "tried");
      expect(leaked).toEqual([]);
    });

    test.for(["assigns", "refreshes", "submits"])(
      "a page that %s an address stays in the archive",
      { tags: "full" },
      async (path) => {
        await expectText(await open(`/${path}`), "done", "next");
        expect(leaked).toEqual([]);
      },
    );

    test("an editor works in a frame that it has written", { tags: "full" }, async () => {
      await expectText(await open("/editor"), "done", "<b>fern</b>");
    });

    test("Flash movies play", { tags: "full" }, async () => {
      await expectText(await open("/games/"), "played", PLAYED);
      expect(leaked).toEqual([]);
    });
  });
});
