/** `/_site`: the page of a site. `/_site/notes`: where curators describe and feature sites. */

import type { FastifyReply } from "fastify";
import Type from "typebox";
import { plainHost, type SiteSetting, siteEntryKey } from "../../contract/settings/sites.ts";
import { parseSite } from "../../contract/site-address.ts";
import { typedHost } from "../../contract/typed-host.ts";
import { contributorIn, PUBLIC } from "../../web/requests/declarations.ts";
import { refusalOf } from "../../web/requests/entry-forms.ts";
import { formRoute, pageRoute } from "../../web/requests/page-routes.ts";
import { deadlineSignal } from "../../web/requests/request-signal.ts";
import { CollectionName } from "../../web/responses/schemas.ts";
import { sendPage } from "../../web/responses/send-page.ts";
import { sendRedirect } from "../../web/responses/send-redirect.ts";
import { searchPath } from "../../web/ui/paths.ts";
import { call, previewCall } from "../calls.ts";
import type { Routes } from "../feature.ts";
import { REVIEW } from "../previews/pages.ts";
import { sendReview } from "../previews/send-review.ts";
import { noteFormPage, notesPage, SHOWN } from "./note-forms.ts";
import { NOTES_PATH, notesPath, SITE_PATH, sitePath } from "./paths.ts";
import { sitePage, unknownSitePage } from "./site-page.ts";

const Site = { collection: CollectionName, host: Type.String({ minLength: 1, maxLength: 2048 }) };
const SiteQuery = Type.Object({ ...Site, q: Type.Optional(Type.String({ maxLength: 700 })) });
const NotesQuery = Type.Object({ ...Site, host: Type.Optional(Site.host) });
/** The operation checks the lengths, so that the form can be shown again. */
const Form = Type.Object({
  ...Site,
  title: Type.String({ default: "" }),
  description: Type.String({ default: "" }),
  show: Type.Optional(Type.Enum(SHOWN)),
  do: Type.Optional(Type.Enum(["save", "reset"])),
});

export const siteListPageRoutes: Routes = async (app, options) => {
  const { access, callerOf, readerFor, settings, deadlineMs } = options;
  const entryOf = ({ collection, host }: SiteSetting) => settings.get("sites", siteEntryKey(collection, host));
  const sendForm = (reply: FastifyReply, note: SiteSetting, refusal?: string) => {
    const { formToken } = reply.request;
    const page = { collection: note.collection, note, owner: entryOf(note)?.owner, refusal, formToken };
    return sendPage(reply, (language) => noteFormPage(page, language));
  };

  app.get(
    SITE_PATH,
    pageRoute({ ...PUBLIC, isDescription: true }, { querystring: SiteQuery }),
    async (request, reply) => {
      const caller = callerOf(request);
      const { name } = access.readable(caller, request.query.collection);
      const [host, { q }] = [typedHost(request.query.host), request.query];
      if (q !== undefined) {
        const filter = `host:${plainHost(host).replace(/:\d+$/, "")}`;
        return sendRedirect(reply, searchPath({ q: `${filter} ${q}`, collection: [name] }));
      }
      const path = parseSite(request.query.host).site?.path ?? "";
      const { site, isUpdating } = await readerFor(caller).site(name, host + path, deadlineSignal(request, deadlineMs));
      // A whole URL may be any page of a host. The permanent link of a prefix has no scheme, and leads to no other site.
      if (site === undefined && path !== "" && /^https?:\/\//i.test(request.query.host))
        return sendRedirect(reply, sitePath(name, host));
      if (site === undefined)
        return sendPage(reply.code(404), (language) => unknownSitePage({ collection: name }, isUpdating, language));
      const page = { collection: name, site, isWritable: access.isWritable(caller, name) };
      return sendPage(reply, (language) => sitePage(page, language));
    },
  );

  const listing = pageRoute(contributorIn("query.collection"), { querystring: NotesQuery });
  app.get(NOTES_PATH, listing, async (request, reply) => {
    const { name: collection } = access.writable(callerOf(request), request.query.collection);
    if (request.query.host !== undefined) {
      const site = { collection, host: typedHost(request.query.host) };
      return sendForm(reply, entryOf(site)?.value ?? site);
    }
    const entries = settings.entries("sites").filter(({ value }) => value.collection === collection);
    return sendPage(reply, (language) => notesPage({ collection }, entries, language));
  });

  app.post(
    `${NOTES_PATH}${REVIEW}`,
    formRoute(contributorIn("body.collection"), { body: Form }),
    async (request, reply) => {
      const { collection, host } = request.body;
      const effects = await previewCall(options, request, "site-reset", { collection, host });
      return sendReview(reply, { effects, question: "change", subject: host, back: notesPath(collection) });
    },
  );

  app.post(NOTES_PATH, formRoute(contributorIn("body.collection"), { body: Form }), async (request, reply) => {
    const { collection, show } = request.body;
    // Browsers send line breaks as CR LF, and count them as one character.
    const [title, description] = [request.body.title.trim(), request.body.description.replaceAll("\r\n", "\n").trim()];
    const host = typedHost(request.body.host);
    const note = { collection, host, title, description, featured: show === "featured", unlisted: show === "unlisted" };
    const refusal = await refusalOf(request, () =>
      request.body.do === "reset"
        ? call(options, request, "site-reset", { collection, host })
        : call(options, request, "site-save", note),
    );
    if (refusal !== undefined) return sendForm(reply.code(400), note, refusal);
    const { site } = await readerFor(callerOf(request)).site(collection, host, deadlineSignal(request, deadlineMs));
    return reply.redirect(site === undefined ? notesPath(collection) : sitePath(collection, host), 303);
  });
};
