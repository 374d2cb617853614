/** Other people's tools, each of which visits some pages twice. Those that can, write the second visit as revisits. */
import { execFile } from "node:child_process";
import { glob, mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { gunzipSync } from "node:zlib";
import type { Browser } from "playwright-core";
import { wget } from "../../testkit/samples/wget-crawl.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { PYTHON_PINS, pythonEnv } from "../python-env.ts";
import { startPywb } from "../pywb-server.ts";
import { heritrixProgram } from "./programs.ts";

const run = promisify(execFile);

export interface Visits {
  readonly pages: readonly string[];
  /** All that the pages load, for a tool that does not find it. */
  readonly resources: readonly string[];
  /** Gets the files, which end with `.warc.gz`. */
  readonly folder: string;
  readonly browser: Browser;
  /** Call it between the visits. */
  readonly pause: () => Promise<void>;
}

/** Its revisits name their originals only by the id of the record. */
export async function byWget({ pages, folder, pause }: Visits): Promise<void> {
  const args = ["-q", "--page-requisites", "--span-hosts", "--delete-after", "--no-warc-keep-log", ...pages];
  await wget([...args, "--warc-file=first", "--warc-cdx"], folder);
  await pause();
  await wget([...args, "--warc-file=second", "--warc-dedup=first.cdx"], folder);
}

const WITH_WARCIO = `import sys, urllib.request
from warcio.capture_http import capture_http
with capture_http(sys.argv[1]):
    for url in sys.argv[2:]: urllib.request.urlopen(url).read()`;

/** It sends no `Referer`, and here writes the resources before their pages. */
export async function byWarcio({ pages, resources, folder, pause }: Visits): Promise<void> {
  const { python } = await pythonEnv(PYTHON_PINS.readers);
  const visit = (name: string) => run(python, ["-c", WITH_WARCIO, name, ...resources, ...pages], { cwd: folder });
  await visit("first.warc.gz");
  await pause();
  await visit("second.warc.gz");
}

const RECORDING_PROXY = `collections: { live: $live }
recorder: live
proxy: { coll: recorded, recording: true, enable_content_rewrite: false, enable_banner: false }`;

/** Chromium, with pywb as its proxy. */
export async function byPywb({ pages, folder, browser, pause }: Visits): Promise<void> {
  await using pywb = await startPywb({}, { "config.yaml": RECORDING_PROXY, "collections/recorded/indexes/a.cdxj": "" });
  await using context = await browser.newContext({ proxy: { server: pywb.url }, locale: "en" });
  const visit = async (urls: readonly string[]) => {
    for (const url of urls) {
      await using page = await context.newPage();
      await page.goto(url, { waitUntil: "networkidle" });
    }
  };
  await visit(pages);
  await pause();
  await visit([...pages, `${pages.at(-1)}the-end`]);
  // It writes in the background, in the order of the requests.
  await waitUntil(
    "pywb to write its last record",
    async () => {
      const [path = ""] = await Array.fromAsync(glob(join(pywb.folder, "collections/recorded/archive/*")));
      const bytes = await readFile(path);
      await writeFile(join(folder, "both.warc.gz"), bytes);
      return gunzipSync(bytes).includes("/the-end HTTP/");
    },
    { deadlineMs: 60_000 },
  );
}

const RECRAWL = "org.archive.modules.recrawl";

/** With its default profile. The second job reads the history of the first, and asks for what has changed. */
export async function byHeritrix({ pages, folder, pause }: Visits): Promise<void> {
  const home = await heritrixProgram();
  const [engine = ""] = await Array.fromAsync(glob(join(home, "lib", "heritrix-engine-*.jar")));
  const profile = await run("unzip", ["-p", engine, "org/archive/crawler/restlet/profile-crawler-beans.cxml"]);
  const settings = [
    "metadata.operatorContactUrl=http://127.0.0.1/",
    ...["delayFactor", "minDelayMs"].map((name) => `disposition.${name}=0`),
    "frontier.retryDelaySeconds=1",
    "crawlController.pauseAtStart=false",
    "crawlController.maxToeThreads=2",
  ];
  const log = join(folder, "history.txtser.gz");
  const crawl = async (name: string, history: { readonly bean: string; readonly after: string }) => {
    const beans = profile.stdout
      .replace(/^metadata\.operatorContactUrl=.*/m, settings.join("\n"))
      .replace(/^http:\/\/example\.example\/example/m, pages.join("\n"))
      .replace('<ref bean="fetchHttp"/>', `$&<bean class="${RECRAWL}.FetchHistoryProcessor"/>`)
      .replace(`<ref bean="${history.after}"/>`, '$&<ref bean="history"/>')
      .replace("</beans>", `${history.bean}$&`);
    await mkdir(join(folder, "jobs", name), { recursive: true });
    await writeFile(join(folder, "jobs", name, "crawler-beans.cxml"), beans);
    const java = ["-XX:TieredStopAtLevel=1", `-Dheritrix.home=${home}`, "-cp", join(home, "lib", "*")];
    const job = ["-a", "test:test", "-b", "127.0.0.1", "-p", "0", "-j", "jobs", "--run-job", name];
    await run("java", [...java, "org.archive.crawler.Heritrix", ...job], { cwd: folder, timeout: 120_000 });
  };
  const bean = (type: string, property: string) =>
    `<bean id="history" class="${RECRAWL}.${type}"><property name="${property}" value="${log}"/></bean>`;
  await crawl("first", { bean: bean("PersistLogProcessor", "logFile"), after: "warcWriter" });
  await pause();
  await crawl("second", { bean: bean("PersistLoadProcessor", "preloadSource"), after: "preconditions" });
}
