/** dash.js from a CDN, which plays a DASH stream from a third host, with the browser's own controls. */
import type { Frame } from "playwright-core";
import { htmlPage, INTRODUCTION } from "./handbook.ts";
import { CDN_HOST, cdnUrl, installWithCdn, staticSite } from "./static-site.ts";
import { encodeFilm, FILM_SECONDS, MEDIA_HOST, seeFirstFrame, seePlaying } from "./video.ts";

const HOST = "watch.dashjs.example";
const SIZE = { width: 640, height: 360 };
/** Scripts cannot see the browser's controls. */
const TIMELINE_ABOVE_EDGE = 22;
const FILES = {
  [`${HOST}/index.html`]: htmlPage(
    `<script src="${cdnUrl("dashjs/dist/modern/umd/dash.all.min.js")}"></script>`,
    `<p>${INTRODUCTION}</p><video controls width="${SIZE.width}" height="${SIZE.height}"></video>
<script>
dashjs.MediaPlayer().create().initialize(document.querySelector("video"), "https://${MEDIA_HOST}/film.mpd", false);
</script>`,
  ),
};

async function play(frame: Frame): Promise<void> {
  await seeFirstFrame(frame);
  await frame.locator("video").click();
  await seePlaying(frame, 0);
}

export const dashJs = staticSite({
  name: "dash-js",
  startUrl: `https://${HOST}/`,
  hosts: [HOST, MEDIA_HOST, CDN_HOST],
  pageLimit: 5,
  mainText: INTRODUCTION,
  checkMainContent: seeFirstFrame,
  install: async () => installWithCdn("dashjs@5.2.1", FILES, { [MEDIA_HOST]: await encodeFilm("dash") }),
  actions: [
    { name: "play", run: play },
    {
      name: "skip to the end",
      run: async (frame) => {
        await play(frame);
        const position = { x: SIZE.width * 0.85, y: SIZE.height - TIMELINE_ABOVE_EDGE };
        await frame.locator("video").hover();
        await frame.locator("video").click({ position });
        await seePlaying(frame, FILM_SECONDS * 0.8);
      },
    },
  ],
});
