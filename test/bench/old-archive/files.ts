/** The files of one week of an old archive. They are tiny, so the bench measures what their number costs. Pure. */
import type { SmallFile } from "../../../node/src/archive/ingest/ingest-small-files.ts";
import { DAY_MS } from "../../../node/src/contract/time-units.ts";
import { wholeSeconds } from "../../../node/src/model/whole-seconds.ts";
import { sha256Of } from "../../testkit/clients/uploads.ts";
import { httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";

export const WEEK_MS = 7 * DAY_MS;
export const HOME_PAGE = "https://library.example/";
const HOME_PAGE_WEEK = { files: 43, captures: 193 };

export function pageFile(filename: string, uri: string, timesMs: readonly number[]): SmallFile {
  const records = timesMs.map((ms) => {
    const date = wholeSeconds(new Date(ms));
    const body = `<title>News</title><p>The reading room opens on ${date.slice(0, 10)}.</p><!-- ${date} -->`;
    return warcRecord({ uri, date, block: httpResponse({ body }) });
  });
  const bytes = Buffer.concat(records);
  return { hash: sha256Of(bytes), filename, bytes };
}

export function homePageFiles(weekMs: number): readonly SmallFile[] {
  const { files, captures } = HOME_PAGE_WEEK;
  const times = Array.from({ length: captures }, (_none, at) => weekMs + (at * WEEK_MS) / captures);
  const parts = Map.groupBy(times, (_ms, at) => Math.floor((at * files) / captures));
  return Array.from(parts, ([part, some]) => pageFile(`home-${weekMs}-${part}.warc`, HOME_PAGE, some));
}
