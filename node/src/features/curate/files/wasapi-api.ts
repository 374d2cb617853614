/**
 * `GET /wasapi/v1/webdata`: lists whole files for the downloaders that institutions use with Archive-It and other services
 * (https://github.com/WASAPI-Community/data-transfer-apis). They fetch each file where its collection has it.
 */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type, { type Static } from "typebox";
import type { AccessPolicy } from "../../../archive/access.ts";
import type { BlobQueries, ListedFile } from "../../../archive/archive.ts";
import { crawlOf, wasapiIdOf } from "../../../archive/catalog/wasapi-ids.ts";
import type { Checksums, ChecksumThread } from "../../../archive/checksums/checksums.ts";
import { fileName } from "../../../contract/collections/file-name.ts";
import { earliestTimestamp, epochSecondsOf } from "../../../model/captures/timestamp.ts";
import { COSTLY } from "../../../web/limits/limit-untrusted.ts";
import { originOf } from "../../../web/links.ts";
import type { CallerOf } from "../../../web/requests/authenticate.ts";
import { PUBLIC } from "../../../web/requests/declarations.ts";
import { deadlineSignal } from "../../../web/requests/request-signal.ts";
import { periodIn, typedDate } from "../../../web/requests/typed-date.ts";
import { FileFaultSchema, ProblemReplies } from "../../../web/responses/schemas.ts";

export interface WasapiRoutesOptions {
  readonly blobs: Pick<BlobQueries, "files">;
  readonly checksums: ChecksumThread;
  readonly access: AccessPolicy;
  readonly callerOf: CallerOf;
  /** Deadline of the whole request, in milliseconds. */
  readonly deadlineMs: number;
}

const PATH = "/wasapi/v1/webdata";
const MAX_PAGE_SIZE = 1_000;
/** How long a request waits for checksums that have not been computed yet. */
const CHECKSUMS_MS = 10_000;
const Time = Type.Optional(typedDate("The start of this period"));

/** @param values - description of the values */
function listed(values: string) {
  const description = `${values}; several are separated by \`;\``;
  return Type.Optional(Type.String({ minLength: 1, maxLength: 512, description }));
}

const Query = Type.Object(
  {
    collection: Type.Optional(
      Type.Array(Type.String({ maxLength: 255 }), {
        maxItems: 64,
        description: "Names or ids of collections, separated by `;`, or repeated",
      }),
    ),
    filename: listed("Names, with `*` and `?` as wildcards"),
    filetype: listed("`warc` or `arc`"),
    crawl: listed("Crawl ids, as in this list, or crawl names"),
    "crawl-time-after": Time,
    "crawl-time-before": Time,
    "crawl-start-after": Time,
    "crawl-start-before": Time,
    page: Type.Integer({ minimum: 1, maximum: 1_000_000, default: 1 }),
    page_size: Type.Integer({ minimum: 1, maximum: MAX_PAGE_SIZE, default: MAX_PAGE_SIZE }),
  },
  { additionalProperties: false },
);

const Link = Type.Union([Type.String(), Type.Null()]);
const Reply = Type.Object({
  count: Type.Integer({ minimum: 0, description: "Total over all pages" }),
  next: Link,
  previous: Link,
  "includes-extra": Type.Boolean(),
  files: Type.Array(
    Type.Object({
      filename: Type.String(),
      filetype: Type.String(),
      size: Type.Integer({ minimum: 0 }),
      checksums: Type.Object(
        { sha256: Type.String(), md5: Type.Optional(Type.String()), sha1: Type.Optional(Type.String()) },
        {
          description:
            "MD5 and SHA-1 are computed when a file is first listed here. They are absent if that takes longer " +
            "than ten seconds: try again later",
        },
      ),
      locations: Type.Array(Type.String()),
      collection: Type.Integer({ minimum: 0, description: "Id, which never changes" }),
      "collection-name": Type.String(),
      crawl: Type.Optional(Type.Integer({ minimum: 0, description: "Id of the crawl that the file is named after" })),
      "crawl-time": Type.String({ description: "Time of the first record, or else when the file was received" }),
      fault: Type.Optional(FileFaultSchema),
    }),
  ),
});

export const wasapiRoutes: FastifyPluginAsyncTypebox<WasapiRoutesOptions> = async (app, options) => {
  const { blobs, checksums, access, callerOf, deadlineMs } = options;
  app.get(
    PATH,
    {
      config: { ...PUBLIC, ...COSTLY },
      schema: {
        summary: "Archive files to download, as WASAPI services list them",
        description:
          "Files of all collections from which the caller may download whole files, oldest first. The token is " +
          "also accepted as `Authorization: Token …`.",
        querystring: Query,
        response: { 200: Reply, ...ProblemReplies },
      },
    },
    async (request) => {
      const { collection, page, page_size: size } = request.query;
      const caller = callerOf(request);
      access.requireOpen(caller);
      const named = valuesOf(collection?.join(";"))?.map((value) => nameOf(value, access.allReadable(caller)));
      const readable =
        named?.map((name) => access.downloadable(caller, name)) ??
        access.allDownloadable(caller).filter(({ name }) => !access.isUnlisted(caller, name));
      const wanted = {
        collections: readable.map(({ name }) => name),
        ...boundsOf(request.query),
        filenames: valuesOf(request.query.filename),
        formats: valuesOf(request.query.filetype)?.map((type) => type.toLowerCase()),
        crawls: valuesOf(request.query.crawl)?.map((crawl) => (ID.test(crawl) ? Number(crawl) : wasapiIdOf(crawl))),
      };
      const requested = { ...wanted, skip: (page - 1) * size, limit: size };
      const signal = deadlineSignal(request, deadlineMs);
      const { count, files } = await blobs.files(requested, signal);
      const hashes = files.map(({ hash }) => hash);
      const wait = { waitMs: Math.min(CHECKSUMS_MS, deadlineMs / 2), readsBucket: caller.kind === "token" };
      const others = await checksums.of(hashes, wait, signal);
      const origin = originOf(request);
      const pageAt = (number: number): string => {
        const query = new URLSearchParams(request.url.split("?")[1]);
        query.set("page", String(number));
        return `${origin}${PATH}?${query.toString()}`;
      };
      return {
        count,
        next: page * size < count ? pageAt(page + 1) : null,
        previous: page > 1 ? pageAt(page - 1) : null,
        "includes-extra": false,
        files: files.map((file) => shape(file, others.get(file.hash), origin)),
      };
    },
  );
};

const ID = /^\d{1,10}$/;

function valuesOf(list: string | undefined): readonly string[] | undefined {
  return list?.split(";").flatMap((value) => value.trim() || []);
}

/** Names can consist of digits, so a name takes precedence over an id. */
function nameOf(requested: string, readable: readonly { readonly name: string }[]): string {
  if (!ID.test(requested) || readable.some(({ name }) => name === requested)) return requested;
  return readable.find(({ name }) => wasapiIdOf(name) === Number(requested))?.name ?? requested;
}

/** A file has only one time here, so crawl time and crawl start are the same. */
function boundsOf(query: Static<typeof Query>): { readonly from?: number; readonly before?: number } {
  const secondsOf = (name: `crawl-${"time" | "start"}-${"after" | "before"}`): readonly number[] => {
    const period = periodIn(name, query[name]);
    return period === undefined ? [] : [epochSecondsOf(earliestTimestamp(period.from))];
  };
  const after = [...secondsOf("crawl-time-after"), ...secondsOf("crawl-start-after")];
  const before = [...secondsOf("crawl-time-before"), ...secondsOf("crawl-start-before")];
  return {
    ...(after.length === 0 ? {} : { from: Math.max(...after) }),
    ...(before.length === 0 ? {} : { before: Math.min(...before) }),
  };
}

/** Downloaders save a file under the listed name, so only plain archive file names are listed as they are. */
const PLAIN_NAME = /^[^./\\][^/\\]*\.w?arc(\.gz|\.zst)?$/i;

function shape(file: ListedFile, others: Checksums | undefined, origin: string): Static<typeof Reply>["files"][number] {
  const { hash, filename = "", size, collection, format, createdAt, fault } = file;
  const crawl = crawlOf(filename);
  return {
    filename: PLAIN_NAME.test(filename) ? filename : fileName(hash, file),
    filetype: format,
    size,
    checksums: { sha256: hash, ...others },
    "crawl-time": createdAt,
    collection: wasapiIdOf(collection),
    "collection-name": collection,
    ...(crawl === undefined ? {} : { crawl }),
    ...(fault === undefined ? {} : { fault }),
    locations: [`${origin}/api/v1/collections/${collection}/warcs/${hash}/content`],
  };
}
