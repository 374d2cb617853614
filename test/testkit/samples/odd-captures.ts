/** Captures of one site that our replay shows, and that ReplayWeb.page opens only if a package prepares them. */
import { createHash } from "node:crypto";
import { gzipSync } from "node:zlib";
import { type HttpSpec, httpResponse, warcRecord } from "./warc-builder.ts";

export interface OddCapture {
  /** At 20240501100000, replay shows the text `right NAME`, unless it is a redirect. */
  readonly name: string;
  /** As a browser asks for it. */
  readonly url: string;
  readonly status?: number;
  /** `misspelled`: the record opens, but not under this address. */
  readonly inCollection: "opens" | "counted" | "misspelled";
}

const [OLD, BETWEEN, NOW] = ["2019-03-01T10:00:00Z", "2020-03-01T10:00:00Z", "2024-05-01T10:00:00Z"];
const SITE = "https://odd.example/";
const TEXT = { "Content-Type": "text/plain" };

const digestOf = (body: HttpSpec["body"] = "") => ({
  "WARC-Payload-Digest": `sha256:${createHash("sha256").update(body).digest("hex")}`,
});
const response = (uri: string, date: string, http: HttpSpec) =>
  warcRecord({ uri, date, block: httpResponse({ headers: TEXT, ...http }), fields: digestOf(http.body) });
const right = (name: string, date = OLD, uri = SITE + name) => response(uri, date, { body: `right ${name}` });
const named = (name: string, date = OLD) => ({ "WARC-Refers-To-Target-URI": SITE + name, "WARC-Refers-To-Date": date });
const NOT_MODIFIED = { "WARC-Profile": "http://netpreserve.org/warc/1.0/revisit/server-not-modified" };

function revisit(name: string, http: HttpSpec | undefined, fields: Record<string, string>): Buffer {
  return warcRecord({
    type: "revisit",
    uri: SITE + name,
    date: NOW,
    contentType: "application/http; msgtype=response",
    block: http === undefined ? "" : httpResponse({ headers: TEXT, ...http, body: "" }),
    fields: { ...digestOf(`right ${name}`), ...fields },
  });
}

const packed = gzipSync("right packed");
const EXACT = "2019-03-01T10:00:00.250Z";

const CASES: readonly (Omit<OddCapture, "url"> & { readonly url?: string; readonly records: readonly Buffer[] })[] = [
  { name: "named", inCollection: "opens", records: [right("named"), revisit("named", {}, named("named"))] },
  {
    name: "by-id",
    inCollection: "counted",
    records: [right("by-id"), revisit("by-id", {}, { "WARC-Refers-To": "<urn:x:1>" })],
  },
  {
    name: "headless",
    inCollection: "counted",
    records: [right("headless"), revisit("headless", undefined, NOT_MODIFIED)],
  },
  {
    name: "packed",
    inCollection: "counted",
    records: [
      response(`${SITE}packed`, OLD, { headers: { ...TEXT, "Content-Encoding": "gzip" }, body: packed }),
      revisit("packed", { status: 304, headers: {} }, { ...NOT_MODIFIED, ...named("packed"), ...digestOf(packed) }),
    ],
  },
  {
    name: "undated",
    inCollection: "counted",
    records: [
      right("undated"),
      response(`${SITE}undated`, BETWEEN, { body: "wrong" }),
      revisit("undated", {}, { "WARC-Refers-To-Target-URI": `${SITE}undated` }),
    ],
  },
  {
    name: "milliseconds",
    inCollection: "opens",
    records: [
      right("milliseconds", EXACT),
      response(`${SITE}milliseconds`, BETWEEN, { body: "wrong" }),
      revisit("milliseconds", {}, named("milliseconds", EXACT)),
    ],
  },
  {
    name: "misnamed",
    inCollection: "counted",
    records: [right("misnamed", OLD, "http://odd.example/misnamed"), revisit("misnamed", {}, named("misnamed"))],
  },
  {
    name: "twice",
    inCollection: "opens",
    records: [
      right("twice"),
      right("twice", BETWEEN, "http://odd.example/twice"),
      revisit("twice", {}, named("twice")),
    ],
  },
  {
    name: "moved",
    status: 301,
    inCollection: "counted",
    records: [revisit("moved", { status: 301, headers: { Location: "/named" } }, {})],
  },
  {
    name: "cached",
    inCollection: "opens",
    records: [right("cached", "2024-05-01T09:59:58Z"), response(`${SITE}cached`, NOW, { status: 304, body: "" })],
  },
  { name: "zwei wörter", url: `${SITE}zwei%20w%C3%B6rter`, inCollection: "opens", records: [right("zwei wörter")] },
  { name: "port", inCollection: "counted", records: [right("port", OLD, "https://odd.example:443/port")] },
  {
    name: "spelled",
    url: "https://www.cdn.example/Spelled",
    inCollection: "misspelled",
    records: [right("spelled", OLD, "http://cdn.example/spelled")],
  },
];

export const ODD_CAPTURES: readonly OddCapture[] = CASES.map((one) => ({ url: SITE + one.name, ...one }));

export const ODD_RECORDS: readonly Buffer[] = [
  response(SITE, NOW, { headers: {}, body: '<title>Odd</title><img src="https://www.cdn.example/Spelled">' }),
  ...CASES.flatMap(({ records }) => records),
];
