import { html } from "../../web/ui/html.ts";
import type { en } from "./texts.en.ts";

export const de: typeof en = {
  title: "Anmelden",
  name: "Ihr Name",
  nameHint: "Steht im Änderungsprotokoll neben Ihren Änderungen.",
  token: "Zugriffstoken",
  tokenHint: html`Ein persönliches Token oder das Token des Archivs: Es steht in der Datei <code>access-token</code> im Datenordner, in Kubernetes im Secret <code>NAME-access</code>.`,
  submit: "Anmelden",
  withProvider: (provider) => `Mit ${provider} anmelden`,
  withToken: "Mit einem Zugriffstoken",
  loggedOut: "Sie sind von diesem Archiv abgemeldet",
  notRevoked:
    "Die Abmeldung gilt nur für diesen Browser, weil das Archiv zurzeit keine Änderungen speichern kann. Eine Kopie Ihres Anmelde-Cookies bliebe bis zu 24 Stunden gültig. Um das zu verhindern, melden Sie sich später erneut an und beenden Sie alle Ihre Sitzungen.",
  stillLoggedIn: (provider) => `Bei ${provider} sind Sie möglicherweise noch angemeldet.`,
  logOutThere: "Auch dort abmelden",
  logOutYourself: (provider) => `Melden Sie sich auf der Website von ${provider} ab`,
  cannotLogOutThere: "Dieses Archiv konnte Ihre Anmeldung dort nicht beenden.",
  tryLogoutPage: "Abmeldeseite des Anbieters versuchen",
  oneMoreStep: "Noch ein Schritt",
  continueLogout: "Abmeldung dort fortsetzen",
  insecure:
    "Diese Seite wurde über unverschlüsseltes HTTP geladen, sodass andere im Netz Ihr Zugriffstoken mitlesen könnten. Verwenden Sie HTTPS oder leiten Sie einen Port auf Ihren Rechner weiter.",
  errors: {
    "tokens-disabled": "Dieses Archiv akzeptiert zurzeit kein Zugriffstoken. Der Grund steht in seinem Log.",
    "link-used": "Dieser Link wurde schon verwendet oder ist abgelaufen. Verwenden Sie stattdessen das Zugriffstoken.",
    "link-invalid": "Dieser Link ist nicht mehr gültig.",
    "token-invalid": "Dieses Zugriffstoken ist ungültig oder abgelaufen.",
    "provider-failed":
      "Die Anmeldung mit Ihrem Konto ist fehlgeschlagen. Versuchen Sie es erneut. Der Grund steht im Log des Archivs.",
    "login-expired":
      "Diese Anmeldung ist abgelaufen oder wurde in einem anderen Browser begonnen. Versuchen Sie es erneut.",
    "too-many-groups":
      "Ihr Konto gehört zu so vielen Gruppen, dass sein Anbieter sie nicht übermittelt hat. Wenden Sie sich an die Administration dieses Archivs.",
    "no-role": "Ihr Konto hat in diesem Archiv keine Rolle. Wenden Sie sich an die Administration.",
  },
};
