/** A film as HLS and DASH streams in two sizes. It is longer than what players load in advance. */
import { join } from "node:path";
import type { Frame } from "playwright-core";
import { cachedFolder, condaPackages, run } from "./packages.ts";
import { until } from "./reader.ts";

export const MEDIA_HOST = "media.streams.example";
export const FILM_SECONDS = 120;

export const FFMPEG = ["ffmpeg=9.0.2"];
const ENCODING = `-f lavfi -i testsrc=size=320x180:rate=10 -f lavfi -i sine=sample_rate=22050 -t ${FILM_SECONDS}
  -map 0 -map 0 -c:v libx264 -preset ultrafast -pix_fmt yuv420p -g 20 -b:v:0 120k -b:v:1 40k -s:v:1 160x90
  -c:a aac -b:a 24k`.split(/\s+/);
const FORMATS = {
  hls: [
    ..."-map 1 -map 1 -f hls -hls_time 6 -hls_playlist_type vod -master_pl_name film.m3u8".split(" "),
    ...["-var_stream_map", "v:0,a:0 v:1,a:1", "size%v/list.m3u8"],
  ],
  dash: [..."-map 1 -f dash -seg_duration 6 -adaptation_sets".split(" "), "id=0,streams=v id=1,streams=a", "film.mpd"],
};

/** @returns the folder with `film.m3u8` or `film.mpd` */
export function encodeFilm(format: keyof typeof FORMATS): Promise<string> {
  const options = [...ENCODING, ...FORMATS[format]];
  return cachedFolder(format, [FFMPEG, options], async (folder) => {
    await run(folder, [join(await condaPackages(FFMPEG), "ffmpeg"), "-loglevel", "error", ...options]);
  });
}

/** Waits until the video has played beyond this time. A seek alone does not add to what was played. */
export function seePlaying(frame: Frame, afterSeconds: number): Promise<void> {
  return until(
    frame,
    `the video to play beyond ${afterSeconds} s`,
    `[...document.querySelectorAll("video")].some(({ played, videoWidth }) => videoWidth > 0 &&
      Array.from({ length: played.length }, (_, i) => played.end(i) - Math.max(played.start(i), ${afterSeconds}))
        .some((seconds) => seconds > 1))`,
  );
}

export const seeFirstFrame = (frame: Frame): Promise<void> =>
  until(frame, "the video's first frame", `document.querySelector("video")?.readyState >= 2`);
