/** The operations on the logins that crawls use. No result contains a cookie. */

import Type from "typebox";
import { CrawlError } from "../../../../collect/crawl/errors.ts";
import type { SavedSessions } from "../../../../collect/sessions/saved-sessions.ts";
import { SavedSessionSchema } from "../../../../collect/sessions/saved-sessions.ts";
import { OperationError } from "../../../../operations/errors.ts";
import { operationsWith } from "../../../../operations/operation.ts";
import { entryRemoved } from "../../../../operations/preview.ts";
import { Named } from "../../../../operations/setting-operations.ts";
import { LOGIN_ROLE } from "../permissions.ts";

export interface SessionNeeds {
  readonly crawls: { readonly sessions: SavedSessions };
}
const operation = operationsWith<SessionNeeds>();

const PATH = "/api/v1/crawl-sessions";
const OF_SESSIONS = { role: LOGIN_ROLE, whenStopped: "sessions" } as const;

export const SESSION_OPERATIONS = {
  "session-list": operation.readOnly({
    ...OF_SESSIONS,
    summary: "The saved logins for crawls",
    output: Type.Array(SavedSessionSchema),
    run: ({ crawls }) => crawls.sessions.list(),
    http: { route: `GET ${PATH}`, list: { name: "sessions", keyOf: ({ name }) => name } },
  }),
  "session-show": operation.readOnly({
    ...OF_SESSIONS,
    summary: "One saved login",
    input: Named,
    output: SavedSessionSchema,
    run: async ({ crawls }, { name }) => {
      const session = (await crawls.sessions.list()).find((one) => one.name === name);
      if (session === undefined) throw new CrawlError("SESSION_UNKNOWN", { name });
      return session;
    },
    http: `GET ${PATH}/:name`,
  }),
  "session-save": operation({
    ...OF_SESSIONS,
    summary: "Save or replace a login for crawls",
    input: Type.Object({
      ...Named.properties,
      login: Type.Optional(
        Type.Object(
          {
            exported: Type.String({ description: "A cookies.txt, cookies as JSON, or a Cookie header" }),
            site: Type.Optional(Type.String({ description: "Where the cookies belong, if `exported` does not say" })),
          },
          { description: "It is never shown. Absent: the saved one stays" },
        ),
      ),
    }),
    run: async ({ crawls: { sessions } }, { name, login }) => {
      if (login !== undefined) await sessions.save(name, login.exported, login.site);
      else if (!(await sessions.list()).some((one) => one.name === name))
        throw new OperationError("BAD_PARAMETERS", { field: "/login", problem: "is missing" });
    },
    audit: ({ name, login }) => login && { action: "save-session", subject: name },
    http: `PUT ${PATH}/:name`,
  }),
  "session-remove": operation({
    ...OF_SESSIONS,
    summary: "Delete a saved login",
    input: Named,
    run: async ({ crawls }, { name }) => {
      if (await crawls.sessions.remove(name)) return null;
      throw new CrawlError("SESSION_UNKNOWN", { name });
    },
    preview: async ({ crawls }, { name }) => {
      if ((await crawls.sessions.list()).some((one) => one.name === name)) return entryRemoved(name);
      throw new CrawlError("SESSION_UNKNOWN", { name });
    },
    audit: ({ name }) => ({ action: "remove-session", subject: name }),
    http: `DELETE ${PATH}/:name`,
  }),
};
