/** `/other-archives`: administrators add, test, suspend and remove archives that speak Memento or CDX. */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyReply } from "fastify";
import Type from "typebox";
import { authorOf } from "../../archive/caller.ts";
import type { OtherArchiveSetting } from "../../contract/settings/other-archives.ts";
import { ADMINISTRATION } from "../../web/requests/declarations.ts";
import { formRoute, pageRoute } from "../../web/requests/page-routes.ts";
import { requestSignal } from "../../web/requests/request-signal.ts";
import { sendPage } from "../../web/responses/send-page.ts";
import { shownOwner } from "../../web/ui/entries.ts";
import type { FeatureOptions } from "../options.ts";
import { refusalOf } from "../peers/refusals.ts";
import { type OtherArchivesPage, otherArchivesPage, PATHS, TEXTS } from "./pages.ts";

const Text = Type.String({ maxLength: 4096 });
const Optional = Type.Optional(Text);
const Added = Type.Object({
  url: Text,
  protocol: Optional,
  name: Optional,
  replayUrl: Optional,
  requestsPerMinute: Optional,
});
const Action = Type.Object({ key: Text, do: Type.Enum(["add", "check", "suspend", "resume", "remove"]) });

export const otherArchivePageRoutes: FastifyPluginAsyncTypebox<FeatureOptions> = async (app, options) => {
  const { federation, otherArchives, changes, callerOf } = options;

  const show = (reply: FastifyReply, view: Pick<OtherArchivesPage, "typed" | "refusal" | "checked"> = {}) => {
    const rows = federation.otherArchives.list(otherArchives);
    const page = {
      rows: rows.map((row) => ({ ...row, owner: shownOwner(row.owner, options.owner) })),
      mayAdd: federation.settings.allowsUserEntries,
      formToken: reply.request.formToken,
      ...view,
    };
    return sendPage(reply, (language) => otherArchivesPage(page, language));
  };

  const apply = async (
    reply: FastifyReply,
    action: "save-other-archive" | "remove-other-archive",
    change: (author: string) => Promise<OtherArchiveSetting>,
    typed?: OtherArchivesPage["typed"],
  ) => {
    const author = authorOf(callerOf(reply.request));
    const refusal = await refusalOf(async () => {
      const { id, url, suspend } = await change(author);
      await changes.record(author, { action, subject: `${id} at ${url}${suspend === true ? ", suspended" : ""}` });
    });
    return refusal === undefined ? reply.redirect(PATHS.list, 303) : show(reply.code(400), { typed, refusal });
  };

  app.get(
    PATHS.list,
    pageRoute({ ...ADMINISTRATION, card: { texts: TEXTS, section: "partners" } }),
    (_request, reply) => show(reply),
  );

  app.post(PATHS.list, formRoute(ADMINISTRATION, { body: Added }), ({ body }, reply) =>
    apply(reply, "save-other-archive", (author) => federation.otherArchives.add(body, author), body),
  );

  app.post(PATHS.action, formRoute(ADMINISTRATION, { body: Action }), async (request, reply) => {
    const { key, do: action } = request.body;
    const editor = federation.otherArchives;
    if (action === "add") return apply(reply, "save-other-archive", (author) => editor.add({ url: key }, author));
    if (action === "remove") return apply(reply, "remove-other-archive", (author) => editor.remove(key, author));
    if (action !== "check") {
      const suspend = action === "suspend" ? "true" : "";
      return apply(reply, "save-other-archive", (author) => editor.change(key, { suspend }, author));
    }
    let checked: OtherArchivesPage["checked"];
    const refusal = await refusalOf(async () => {
      checked = await editor.check(key, otherArchives, requestSignal(request));
    });
    return show(reply.code(refusal === undefined ? 200 : 400), { checked, refusal });
  });
};
