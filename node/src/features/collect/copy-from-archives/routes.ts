/** `/archive-copies`: contributors copy pages and sites from other archives, and follow the progress. */

import type { FastifyReply } from "fastify";
import Type from "typebox";
import { hasRole } from "../../../archive/caller.ts";
import { parseBytes, sizeText } from "../../../contract/input/size-input.ts";
import { COPY_LIMITS, CopyRequestSchema } from "../../../model/crawls/archive-copies.ts";
import { formRoute, pageRoute } from "../../../web/requests/page-routes.ts";
import { sendPage } from "../../../web/responses/send-page.ts";
import { callsOf } from "../../calls.ts";
import { onPrimary } from "../../member-routes.ts";
import { ArchiveCopyError } from "./errors.ts";
import type { FeatureNeeds } from "./needs.ts";
import { ARCHIVE_COPY_OPERATIONS, COPYING } from "./operations.ts";
import { type CopiesPage, copiesPage, PATHS, TEXTS } from "./pages.ts";

const { call } = callsOf(ARCHIVE_COPY_OPERATIONS);

const ON_PRIMARY = { ...COPYING, runsOn: "primary" } as const;
const { max_bytes: _bytes, ...FIELDS } = CopyRequestSchema.properties;
const Form = Type.Object({ ...FIELDS, max_size: Type.Optional(Type.String({ maxLength: 64 })) });
/** Fills in the form. */
const Suggested = Type.Partial(Type.Pick(Form, ["archive", "url", "collection", "scope", "to"]));
const OfCopy = Type.Object({ key: Type.String({ maxLength: 63 }) });

export const archiveCopyPageRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { access, callerOf, otherArchives } = options;

  const show = async (reply: FastifyReply, typed: CopiesPage["typed"], refusal?: ArchiveCopyError) => {
    const caller = callerOf(reply.request);
    const copies = await call(options, reply.request, "copy-list", {});
    const collections = access.allWritable(caller).map(({ name }) => name);
    const page = {
      ...{ copies, collections, typed, refusal, formToken: reply.request.formToken },
      archives: otherArchives.all().map(({ address }) => address),
      mayAddArchives: hasRole(caller, "administrator"),
    };
    return sendPage(reply, (language) => copiesPage(page, language));
  };

  const list = pageRoute(
    { ...ON_PRIMARY, card: { texts: TEXTS, section: "import", position: 20 } },
    { querystring: Suggested },
  );
  app.get(PATHS.list, list, (request, reply) => show(reply, request.query));

  app.post(PATHS.list, formRoute(ON_PRIMARY, { body: Form }), async (request, reply) => {
    const { max_size = "", ...fields } = request.body;
    try {
      await call(options, request, "copy-start", { ...fields, max_bytes: bytesOf(max_size) });
      return await reply.redirect(`${PATHS.list}#copies`, 303);
    } catch (error) {
      if (!(error instanceof ArchiveCopyError)) throw error;
      return show(reply.code(400), request.body, error);
    }
  });

  app.post(PATHS.cancel, formRoute(ON_PRIMARY, { body: OfCopy }), async (request, reply) => {
    await call(options, request, "copy-cancel", { id: request.body.key });
    return reply.redirect(`${PATHS.list}#copies`, 303);
  });
});

/** @throws {ArchiveCopyError} */
function bytesOf(typed: string): number {
  const bytes = typed.trim() === "" ? COPY_LIMITS.bytes.default : (parseBytes(typed) ?? 0);
  if (bytes >= 1 && bytes <= COPY_LIMITS.bytes.maximum) return bytes;
  const problem = `expected a size such as 500Mi, up to ${sizeText(COPY_LIMITS.bytes.maximum)}`;
  throw new ArchiveCopyError("COPY_INVALID", { field: "max_size", problem });
}
