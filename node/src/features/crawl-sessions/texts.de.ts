/** German texts of the page about saved logins for crawls. */
import { html } from "../../web/ui/html.ts";
import type { en } from "./texts.en.ts";

export const de: typeof en = {
  title: "Gespeicherte Anmeldungen",
  intro: html`Mit einer gespeicherten Anmeldung erfassen <a href="/crawls">Crawls</a> Seiten, die eine Anmeldung erfordern. Die Cookies werden verschlüsselt gespeichert, nur an ihre eigenen Websites gesendet und nicht archiviert.`,
  conditions: {
    usable: "Verwendbar",
    expired: "Abgelaufen: bitte erneut speichern",
    refused: "Abgelaufen, weil die Website eine neue Anmeldung verlangt hat: bitte erneut speichern",
    locked: "Gesperrt, da mit einem anderen Schlüssel verschlüsselt: bitte erneut speichern",
  },
  saved: (date) => html`gespeichert am ${date}`,
  delete: "Löschen",
  add: "Anmeldung speichern",
  how: "Melden Sie sich in Ihrem Browser bei der Website an, exportieren Sie ihre Cookies mit einer Browser-Erweiterung und fügen Sie sie hier ein.",
  name: "Name",
  cookies: "Cookies: cookies.txt, JSON, ein Cookie-Header oder eine als cURL kopierte Anfrage",
  site: "Website (nur für einen Cookie-Header)",
  submit: "Speichern",
};
