/** `/charts`: what a collection holds by year, type and host, and how it grew. */

import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import Type from "typebox";
import { COSTLY } from "../../../web/limits/limit-untrusted.ts";
import { PUBLIC } from "../../../web/requests/declarations.ts";
import { pageRoute } from "../../../web/requests/page-routes.ts";
import { deadlineSignal } from "../../../web/requests/request-signal.ts";
import { searchOf } from "../../../web/requests/search-request.ts";
import { CollectionName } from "../../../web/responses/schemas.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import type { ConsoleRoutesOptions } from "../../services.ts";
import { headOf } from "../collection-pages/head.ts";
import { type ChartsPage, chartsPage } from "./pages.ts";
import { CHARTS_PATH } from "./paths.ts";

const Query = Type.Object({ collection: CollectionName });
/** Finds every page. */
const EVERYTHING = "year:1000-9999";
/** Files that are added up, the newest first. */
const MAX_FILES = 10_000;
const BATCH_SIZE = 1_000;
const MONTH_CHARS = "2024-05".length;

export const chartRoutes: FastifyPluginAsyncTypebox<ConsoleRoutesOptions> = async (app, options) => {
  const { access, callerOf, readerFor, deadlineMs } = options;
  app.get(CHARTS_PATH, pageRoute({ ...PUBLIC, ...COSTLY }, { querystring: Query }), async (request, reply) => {
    const caller = callerOf(request);
    const head = await headOf(options, caller, request.query.collection);
    const { name } = head;
    const signal = deadlineSignal(request, deadlineMs);
    const requested = { q: EVERYTHING, limit: 1, offset: 0, scope: "local", collapse: "none" } as const;
    const isWhole = access.allDownloadable(caller).some((collection) => collection.name === name);
    const [found, growth] = await Promise.all([
      searchOf({ ...requested, collection: [name] }, readerFor(caller)).run(signal),
      isWhole ? growthOf(name, options, signal) : undefined,
    ]);
    return sendPage(reply, (language) => chartsPage({ head, found, growth }, language));
  });
};

/** Bytes by month, the oldest first. */
async function growthOf(
  collection: string,
  { services }: ConsoleRoutesOptions,
  signal: AbortSignal,
): Promise<ChartsPage["growth"]> {
  const months = new Map<string, number>();
  let after: string | undefined;
  for (let read = 0; read < MAX_FILES; read += BATCH_SIZE) {
    const page = await services.blobs.blobs(collection, { limit: BATCH_SIZE, after }, signal);
    const files = page?.blobs ?? [];
    const ages = await services.comparedFiles.ages(
      collection,
      files.map(({ hash }) => hash),
      signal,
    );
    for (const { hash, size } of files) {
      const age = ages.get(hash);
      if (age === undefined || age.isRepeated) continue;
      const month = age.heldSince.slice(0, MONTH_CHARS);
      months.set(month, (months.get(month) ?? 0) + size);
    }
    after = page?.next;
    if (after === undefined) break;
  }
  const values = [...months].sort(([a], [b]) => a.localeCompare(b)).map(([value, count]) => ({ value, count }));
  return { values, newestFiles: after === undefined ? undefined : MAX_FILES };
}
