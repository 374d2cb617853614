/** Video.js from a CDN, which plays an HLS stream from a third host. */
import { htmlPage, INTRODUCTION } from "./handbook.ts";
import { button, clickAlong } from "./reader.ts";
import { CDN_HOST, cdnUrl, installWithCdn, staticSite } from "./static-site.ts";
import { encodeFilm, FILM_SECONDS, MEDIA_HOST, seeFirstFrame, seePlaying } from "./video.ts";

const HOST = "watch.videojs.example";
const FILES = {
  [`${HOST}/index.html`]: htmlPage(
    `<link rel="stylesheet" href="${cdnUrl("video.js/dist/video-js.min.css")}">`,
    `<p>${INTRODUCTION}</p>
<video class="video-js" controls preload="auto" width="640" height="360" data-setup="{}">
<source src="https://${MEDIA_HOST}/film.m3u8" type="application/x-mpegURL"></video>
<script src="${cdnUrl("video.js/dist/video.min.js")}"></script>`,
  ),
};

export const videoJs = staticSite({
  name: "video-js",
  startUrl: `https://${HOST}/`,
  hosts: [HOST, MEDIA_HOST, CDN_HOST],
  pageLimit: 5,
  mainText: INTRODUCTION,
  checkMainContent: seeFirstFrame,
  install: async () => installWithCdn("video.js@8.24.1", FILES, { [MEDIA_HOST]: await encodeFilm("hls") }),
  actions: [
    {
      name: "play",
      run: async (frame) => {
        await button(frame, "Play Video").click();
        await seePlaying(frame, 0);
      },
    },
    {
      name: "skip to the end",
      run: async (frame) => {
        await button(frame, "Play Video").click();
        await seePlaying(frame, 0);
        await frame.locator(".video-js").hover();
        await clickAlong(frame.locator(".vjs-progress-holder"), 0.85);
        await seePlaying(frame, FILM_SECONDS * 0.8);
      },
    },
  ],
});
