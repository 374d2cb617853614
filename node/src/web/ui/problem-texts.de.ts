import { FORMATS } from "./formats.ts";
import { html } from "./html.ts";
import type { en } from "./problem-texts.en.ts";

const { count } = FORMATS.de;

export const de: typeof en = {
  logIn: "Anmelden",
  home: "Zur Startseite",
  details: "Einzelheiten (englisch):",
  requestId: (id) => html`Anfrage-ID für die Administration dieses Archivs: <code>${id}</code>`,
  kinds: {
    invalid: {
      title: "Ungültige Anfrage",
      advice: "Gehen Sie zurück und prüfen Sie Ihre Eingaben.",
    },
    login: {
      title: "Anmeldung erforderlich",
      advice: "Dieser Inhalt ist nicht öffentlich, oder die Adresse ist falsch.",
    },
    readOnly: {
      title: "Diese Sammlung ist schreibgeschützt",
      advice:
        "Sie spiegelt eine Sammlung eines anderen Archivs. Um hier etwas zu verbergen, ergänzen Sie die Regeln des Spiegels.",
    },
    forbidden: {
      title: "Zugriff verweigert",
      advice: "Dazu fehlt Ihnen die Berechtigung. Wenden Sie sich an die Administration dieses Archivs.",
    },
    form: {
      title: "Das Formular wurde nicht angenommen",
      advice: "Gehen Sie zurück, laden Sie die Seite neu und versuchen Sie es erneut.",
    },
    notFound: {
      title: "Nicht gefunden",
      advice: "Prüfen Sie die Adresse oder durchsuchen Sie das Archiv.",
    },
    tooLarge: {
      title: "Die Daten sind zu groß",
      advice: "Gehen Sie zurück und senden Sie eine kleinere Datei oder weniger Text.",
    },
    busy: {
      title: "Zu viele Anfragen",
      advice: "Warten Sie einen Moment und versuchen Sie es erneut.",
    },
    failed: {
      title: "Die Anfrage ist fehlgeschlagen",
      advice:
        "Versuchen Sie es später erneut. Wenden Sie sich an die Administration dieses Archivs, wenn das Problem bleibt.",
    },
  },
  holdersMissing:
    "Nicht alle Archive, die einen Teil dieser Sammlung aufbewahren, haben geantwortet. Daher können hier Aufnahmen fehlen.",
  notArchived: {
    title: "Nicht archiviert",
    heading: "Diese Seite ist nicht im Archiv",
    text: (url, place) => html`Es gibt keine Aufnahme von ${url} (${place}).`,
    ask: (archive) => html`In ${archive} nachsehen`,
    notHere: (url) => html`In dieser Sammlung gibt es keine Aufnahme von ${url}.`,
    nowhere: (url) => html`Keines der Archive, die geantwortet haben, besitzt eine Aufnahme von ${url}.`,
    embargo: (days) => `Aufnahmen werden angezeigt, sobald sie ${count(days, "Tag", "Tage")} alt sind.`,
    elsewhere: (collection) => `Aufnahmen in ${collection}`,
    notSearched: (words) => html`Für „${words}“ sind keine Ergebnisse der Suche dieser Website archiviert.`,
    search: (host) => `Archivierte Seiten von ${host} durchsuchen`,
    captures: "Aufnahmen dieser URL",
    everywhere: "In allen Archiven suchen",
    host: (host) => `Andere Seiten von ${host}`,
    live: "Aktuelle Seite im Web öffnen (verlässt das Archiv)",
  },
  withdrawn: {
    title: "Zurückgezogen",
    heading: "Diese Seite wurde zurückgezogen",
    text: (url, date) => html`Dieses Archiv hat ${url} am ${date} zurückgezogen.`,
    undated: (url) => html`Dieses Archiv hat ${url} zurückgezogen. Das Datum ist unbekannt.`,
  },
  excluded: {
    title: "Nicht angezeigt",
    heading: "Diese Seite wird nicht angezeigt",
    text: (url, place) =>
      html`${url} (${place}) ist von der Anzeige ausgeschlossen. Das sagt nichts darüber aus, ob es Aufnahmen gibt.`,
  },
};
