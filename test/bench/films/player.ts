/** Chromium plays a real film from a gzipped file, jumps three times, pauses for three minutes, and goes on. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { gzipSync } from "node:zlib";
import { openBrowser } from "../../testkit/clients/browser.ts";
import { cachedFolder, condaPackages, run } from "../fidelity/sites/packages.ts";
import { FFMPEG } from "../fidelity/sites/video.ts";
import { readBytes } from "../processes.ts";
import { table } from "../table.ts";
import { filmNode, pathOf, recordOf } from "./film-node.ts";

/** Ten minutes, and more bytes than Chromium loads ahead. */
const ENCODING = `-loglevel error -f lavfi -i testsrc=size=320x180:rate=10,noise=alls=60:allf=t -t 600
  -c:v libx264 -preset ultrafast -pix_fmt yuv420p -g 20 -b:v 4M -movflags faststart film.mp4`.split(/\s+/);

export async function player(): Promise<string> {
  const folder = await cachedFolder("mp4", [FFMPEG, ENCODING], async (into) => {
    await run(into, [join(await condaPackages(FFMPEG), "ffmpeg"), ...ENCODING]);
  });
  const film = await readFile(join(folder, "film.mp4"));
  const page = recordOf("", '<video src="film" muted autoplay></video>', "text/html");
  await using node = await filmNode(gzipSync(recordOf("film", film)), page);
  await using browser = await openBrowser();
  const tab = await browser.newPage();
  await tab.goto(node.webUrl + pathOf(""));
  await tab.waitForSelector("video");
  const rows: (string | number)[][] = [];
  const step = async (name: string, code: string, from: number, to = from + 2) => {
    const [startedMs, before] = [performance.now(), await readBytes(node.pid)];
    await tab.evaluate(`{ const video = document.querySelector("video"); ${code}; }`);
    const hasPlayed = `(({ currentTime: at, seeking }) => !seeking && at > ${to} && at < ${to + 30})(document.querySelector("video"))`;
    await tab.waitForFunction(hasPlayed, undefined, { timeout: 120_000, polling: 50 });
    rows.push([
      name,
      to - from,
      Math.round(performance.now() - startedMs),
      Math.round(((await readBytes(node.pid)) - before) / 1e6),
    ]);
  };
  await step("start", "video.play()", 0);
  for (const at of [150, 450, 300]) await step(`jump to ${at} s`, `video.currentTime = ${at}`, at);
  await tab.evaluate('document.querySelector("video").pause()');
  await delay(180_000);
  await step("after the pause, 4 times as fast", "video.playbackRate = 4; video.play()", 302, 440);
  return table([`film of ${Math.round(film.length / 1e6)} MB`, "seconds played", "ms", "MB read"], rows);
}
