/** The two routes of `/api/v1/archive-copies` that add to the result of their operation. */

import Type from "typebox";
import { OTHER_PROTOCOLS } from "../../../contract/config/other-archive-names.ts";
import { ArchiveCopySchema, CopyRequestSchema } from "../../../model/crawls/archive-copies.ts";
import { linkTo } from "../../../web/links.ts";
import { callsOf, tokenRoute } from "../../calls.ts";
import { onPrimary } from "../../member-routes.ts";
import type { FeatureNeeds } from "./needs.ts";
import { ARCHIVE_COPY_OPERATIONS, COPYING } from "./operations.ts";

const { call, describedAs } = callsOf(ARCHIVE_COPY_OPERATIONS);

const PATH = "/api/v1/archive-copies";
const config = { ...COPYING, runsOn: "primary", isCheckedFirst: true } as const;
const Start = Type.Object(CopyRequestSchema.properties, { additionalProperties: false });
const Listing = Type.Object({
  copies: Type.Array(ArchiveCopySchema, { description: "The newest first" }),
  archives: Type.Array(
    Type.Object({ id: Type.String(), name: Type.String(), protocol: Type.Enum([...OTHER_PROTOCOLS]) }),
    { description: "Those that are switched on" },
  ),
});

export const archiveCopyRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const start = tokenRoute(config, { ...describedAs("copy-start"), body: Start, response: { 202: ArchiveCopySchema } });
  app.post(PATH, start, async (request, reply) => {
    const copy = await call(options, request, "copy-start", request.body);
    reply.code(202).header("location", linkTo(request, `${PATH}/${copy.id}`));
    return copy;
  });

  const summary = "The copies into the caller's collections, and the archives from which it can copy";
  app.get(PATH, tokenRoute(config, { summary, response: { 200: Listing } }), async (request) => ({
    copies: [...(await call(options, request, "copy-list", {}))],
    archives: options.otherArchives.all().map(({ address: { id, name, protocol } }) => ({ id, name, protocol })),
  }));
});
