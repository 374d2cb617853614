/** German texts of the pages that check the quality of captures. */
import { FORMATS } from "../../web/ui/formats.ts";
import { html } from "../../web/ui/html.ts";
import type { en } from "./texts.en.ts";

const { count, number, percent } = FORMATS.de;
const FROM_TWO = ["zwei", "drei", "vier", "fünf", "sechs", "sieben", "acht", "neun"];

export const de: typeof en = {
  card: {
    title: "Aufnahmen prüfen",
    text: "Archivierte Seiten, die vom Stand beim Crawl abweichen",
  },
  title: "Prüfung der Aufnahme",
  captured: (date, collection) => html`Aufgenommen am ${date} in ${collection}.`,
  open: "Archivierte Seite öffnen",

  comparison: "Vergleich",
  comparing: "Der Vergleich ist eingeplant.",
  notComparedYet: "Die wiedergegebene Seite wurde noch nicht verglichen.",
  compare: "Vergleichen",
  compareAgain: "Erneut vergleichen",
  recorded: "Während des Crawls",
  replayed: "Im Archiv",
  comparisonFailed: (reason) => html`Der Vergleich ist fehlgeschlagen: ${reason}`,
  textDiffers: (text) => `${percent(text)} des Textes weichen ab`,
  bothDiffer: (picture, text) => `${percent(picture)} des Screenshots und ${percent(text)} des Textes weichen ab`,

  steps: {
    allWork: (steps) =>
      steps === 1
        ? "Ihr Schritt funktioniert im Archiv."
        : `Ihre ${FROM_TWO[steps - 2] ?? number(steps)} Schritte funktionieren im Archiv.`,
    lacks: (step) => `Schritt ${step} fordert etwas an, das im Archiv fehlt.`,
    fails: (step) => `Schritt ${step} funktioniert im Archiv nicht.`,
    unmatched: (step) => `Schritt ${step} hat auf dieser Seite weder beim Crawl noch im Archiv funktioniert.`,
  },

  review: "Bewertung",
  verdicts: { good: "Gut", bad: "Schlecht" },
  unreviewed: "Nicht bewertet",
  noReview: "Diese Aufnahme wurde noch nicht bewertet.",
  reviewedBy: (date, author) => html`${date} von ${author}`,
  verdict: "Ergebnis",
  note: "Notiz",
  saveReview: "Bewertung speichern",

  missing: "Fehlende Ressourcen",
  fetching: "Die fehlenden Ressourcen werden abgerufen.",
  noResources: "Die Seite bindet keine Bilder, Stile oder Skripte ein.",
  complete: (resources) =>
    `Das Archiv enthält alles, was die Seite, ihre Stile und ihre Frames einbinden: ${count(resources, "Ressource", "Ressourcen")}.`,
  incomplete: (missing, resources) =>
    `Nicht in der Sammlung: ${number(missing)} von ${count(resources, "Ressource", "Ressourcen")}, die die Seite braucht.`,
  truncated: "Sie bindet mehr Ressourcen ein, als geprüft wurden.",
  opening: "Die Prüfung der Seite ist eingeplant.",
  notOpened: "Die Seite wurde nicht im Browser geöffnet. Was ihre Skripte anfordern, ist daher nicht enthalten.",
  opened: (mode) =>
    `Die Seite wurde im Browser geöffnet, und ihre Bedienelemente wurden ausprobiert. Wiedergabemodus, wie für Lesende: ${mode}.`,
  openInBrowser: "Im Browser prüfen",
  modes: { SiteHosts: "Ein Host je Website", ReplayHost: "Ein gemeinsamer Host", Rewriting: "Umschreiben" },
  requested: "Beim Ausführen der Seite angefordert",
  sent: (method) =>
    `Beim Ausführen der Seite mit ${method} angefordert. Wird nicht abgerufen, weil das die Website verändern könnte.`,
  referencedBy: (url) => `Eingebunden von ${url}`,
  recordedAs: (status) => `Mit Status ${status} aufgenommen`,
  substituted: "Ressourcen aus anderen Aufnahmen",
  insteadOfError: (status, date, clock) =>
    html`Mit Status ${status} aufgenommen. Die Seite zeigt die Aufnahme vom ${date}, ${clock} UTC.`,
  insteadOfLost: (date, clock) =>
    html`Die nächstliegende Aufnahme ist nicht lesbar. Die Seite zeigt die Aufnahme vom ${date}, ${clock} UTC.`,
  insteadOfUrl: (url, date) => html`Nicht aufgenommen. Die Seite zeigt ${url}, aufgenommen am ${date}.`,
  fetchFailed: (reason) => html`Einige Ressourcen konnten nicht abgerufen werden: ${reason}`,
  notTried: "Nicht versucht",
  waiting: "Wartet",
  notFound: (reason) => html`Nicht gefunden: ${reason}`,
  fromLiveSite: (date) => html`Auf der Live-Website gefunden, abgerufen am ${date}`,
  fromPeer: (peer, date) => html`Im Archiv ${peer} gefunden, dort aufgenommen am ${date}`,
  logIn: (path) => html`<a href="${path}">Melden Sie sich an</a>, um sie abzurufen.`,
  fetchHint:
    "Zuerst werden vertrauenswürdige Partnerarchive gefragt, dann die Live-Websites. Die Ressourcen können sich seit der Aufnahme geändert haben.",
  fetch: "Fehlende Ressourcen abrufen",

  listTitle: "Aufnahmen prüfen",
  listIntro:
    "Nach einem Crawl sucht das Archiv nach fehlenden Ressourcen. Hat der Crawl einen Browser verwendet, vergleicht es außerdem jede wiedergegebene Seite mit der Aufzeichnung. Die Seiten mit den größten Abweichungen stehen oben.",
  ofOneCrawl: html`Dies sind die Seiten eines Crawls. <a href="/checks">Seiten aller Crawls anzeigen</a>`,
  filters: { all: "Alle", unreviewed: "Nicht bewertet", bad: "Schlecht" },
  table: "Geprüfte Seiten",
  page: "Seite",
  difference: "Abweichung",
  modeColumn: "Wiedergabemodus",
  capturedColumn: "Aufgenommen",
  capturedIn: (date, collection) => html`${date} in ${collection}`,
  notCompared: "Nicht verglichen",
  more: (pages) => count(pages, "weitere Seite", "weitere Seiten"),
  empty: "Keine passenden Seiten.",
};
