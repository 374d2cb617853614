import { type Html, html } from "../../web/ui/html.ts";

export const en = {
  card: {
    title: "Access tokens",
    text: "For programs and shared links",
  },
  title: "Access tokens",
  introduction: html`Programs send a token as <code>Authorization: Bearer TOKEN</code>. You can also log in with it.`,
  empty: "No tokens yet.",
  created: "Copy the new token now. It will not be shown again:",
  share: "Use this link to share the collection. It works until the token expires:",
  roles: {
    reader: "Reader: read restricted collections",
    contributor: "Contributor: also upload, crawl and describe",
    administrator: "Administrator: full access",
  },
  expired: (date: Html) => html`expired ${date}`,
  expires: (date: Html) => html`expires ${date}`,
  suspended: "not valid, because its creator no longer has this role",
  createdBy: (author: string) => `created by ${author}`,
  revoke: "Revoke",
  revokeNamed: (name: string) => `Revoke ${name}`,
  newToken: "New token",
  name: "Token name",
  role: "Role",
  scope: "Scope",
  wholeArchive: "Whole archive",
  days: "Validity in days",
  endsWithIssuer: (date: Html) =>
    html`The new token ends with the one that you logged in with: when that is revoked, and on ${date} at the latest.`,
  cannotIssue: "The token that you logged in with cannot create others. Ask an administrator.",
  roleTooHigh: "You cannot give this role in this scope. Choose a lower role or another scope.",
  create: "Create token",
};
