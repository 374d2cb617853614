/** The staff's pages about sites: the list of collections, and at `/_site/notes` the table of sites or the page of one site. */

import Type from "typebox";
import { contributorIn } from "../../../../web/requests/declarations.ts";
import { pageRoute } from "../../../../web/requests/page-routes.ts";
import { sendPage } from "../../../../web/responses/send-page.ts";
import { onPrimary } from "../../../member-routes.ts";
import { NOTES_PATH } from "../../../read/site-list/paths.ts";
import type { FeatureNeeds } from "../needs.ts";
import { CHANGE_PATH, LISTS_PATH, REMOVE_PATH } from "./paths.ts";
import { recordAt, sendForm } from "./send-record.ts";
import { sendTable } from "./send-table.ts";
import { TABLE_TEXTS } from "./state-items.ts";
import { listsPage, NOTICED_ACTIONS } from "./table-page.ts";
import { View } from "./view-fields.ts";

const Address = Type.String({ minLength: 1, maxLength: 2048 });
const Query = Type.Object({
  ...View.properties,
  host: Type.Optional(Address),
  done: Type.Optional(Type.Integer({ minimum: 0 })),
  after: Type.Optional(Type.Enum(NOTICED_ACTIONS)),
});

const ANYWHERE = contributorIn("any-collection");

export const siteTableRoutes = onPrimary<FeatureNeeds>(async (app, options) => {
  const { access, callerOf } = options;

  const card = {
    texts: TABLE_TEXTS,
    section: "crawl",
    position: 50,
    related: [NOTES_PATH, CHANGE_PATH, REMOVE_PATH],
  } as const;
  app.get(LISTS_PATH, pageRoute({ ...ANYWHERE, card }), async (request, reply) => {
    const lists = access.allWritable(callerOf(request)).map(({ name: collection }) => {
      const records = options.siteRecords.list(collection);
      const waiting = records.filter((record) => options.siteHistories.statusOf(record).needsPerson);
      return { collection, all: records.length, needPerson: waiting.length };
    });
    return sendPage(reply, (language) => listsPage(lists, language));
  });

  app.get(
    NOTES_PATH,
    pageRoute(contributorIn("query.collection"), { querystring: Query }),
    async ({ query }, reply) => {
      if (query.host === undefined) return sendTable(options, reply, query, { done: query.done, after: query.after });
      const record = recordAt(options, query.collection, query.host);
      return typeof record === "string"
        ? sendTable(options, reply.code(400), query, { refusal: record })
        : sendForm(options, reply, record);
    },
  );
});
