import { html } from "../../web/ui/html.ts";

export const en = {
  title: "Log in",
  name: "Your name",
  nameHint: "Shown next to your changes in the audit log.",
  token: "Access token",
  tokenHint: html`A personal token, or the token of the archive: see the file <code>access-token</code> in the data folder, or the Secret <code>NAME-access</code> in Kubernetes.`,
  submit: "Log in",
  withProvider: (provider: string) => `Log in with ${provider}`,
  withToken: "With an access token",
  loggedOut: "You are logged out of this archive",
  notRevoked:
    "The logout applies to this browser only, because the archive cannot save changes at the moment. A copy of your login cookie would stay valid for up to 24 hours. To prevent that, log in again later and end all your sessions.",
  stillLoggedIn: (provider: string) => `You may still be logged in at ${provider}.`,
  logOutThere: "Log out there, too",
  logOutYourself: (provider: string) => `Log out on the website of ${provider}`,
  cannotLogOutThere: "This archive could not end your login there.",
  tryLogoutPage: "Try its logout page",
  oneMoreStep: "One more step",
  continueLogout: "Continue the logout there",
  insecure:
    "This page was loaded over plain HTTP, so others on the network could read your access token. Use HTTPS, or forward a port to your own machine.",
  errors: {
    "tokens-disabled": "This archive accepts no access token now. See its log for the reason.",
    "link-used": "This link was already used or has expired. Use the access token instead.",
    "link-invalid": "This link is no longer valid.",
    "token-invalid": "This access token is invalid or has expired.",
    "provider-failed": "The login with your account failed. Try again, or see the log of the archive for the reason.",
    "login-expired": "This login has expired or was started in another browser. Try again.",
    "too-many-groups":
      "Your account is in so many groups that its provider did not send them. Contact the administrators of this archive.",
    "no-role": "Your account has no role in this archive. Contact its administrators.",
  },
};
