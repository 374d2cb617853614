import { html } from "../../web/ui/html.ts";

export const en = {
  card: { title: "Login roles", text: "Which groups of the login provider get which role" },
  introduction: (provider: string) =>
    `People who log in with ${provider} get the highest role that a rule gives to one of their groups. Without a role they cannot log in.`,
  effect: html`A removed or lowered rule applies at once, also to people who are logged in. A rule for another group applies at their next login. <a href="/tokens">Access tokens</a> that they created stop working when they lose the role of the token.`,
  noProvider: html`No OpenID provider is configured, so rules for groups have no effect and people log in with <a href="/tokens">access tokens</a>. To use the accounts of your organisation, set <code>login</code> in the configuration file, or <code>spec.login</code> in the ArchiveNode.`,
  otherProvider: (issuer: string) => `No effect: it was made for the provider ${issuer}. Add it again, or remove it.`,
  empty: "No rules yet.",
  everyone: "Every account",
  inCollection: (name: string) => `Collection ${name}`,
  change: "Change role",
  add: "Add a rule",
  group: "Group",
  groupHint: "Its name, path or id, as the provider sends it.",
  everyoneInstead: "Instead of a group: everyone with an account at the provider",
};
