import { FORMATS } from "../../web/ui/formats.ts";
import { html } from "../../web/ui/html.ts";
import type { en } from "./texts.en.ts";

const { count } = FORMATS.de;

export const de: typeof en = {
  heading: (query) => `Ergebnisse für ${query}`,
  invalid: (reason) => html`Ungültige Suchanfrage: ${reason}.`,
  taggedFiles: "Dateien mit diesem Schlagwort",
  moreFiles: (files) => `und ${count(files, "weitere Datei", "weitere Dateien")}`,
  urlFound: "Diese URL ist im Archiv",
  lastCaptured: (collection, date) => html`in ${collection}, zuletzt aufgenommen am ${date}`,
  allCaptures: "alle Aufnahmen",
  suggestion: (link) => html`Meinten Sie ${link}?`,
  noMore: "Es gibt keine weiteren Ergebnisse.",
  nothing: "Keine archivierte Seite passt zu Ihrer Suche.",
  timedOut: "Die Suche wurde nicht rechtzeitig fertig. Es kann passende Seiten geben.",
  unfinished: "Die Suche wurde nicht abgeschlossen",
  ownTimedOut: "Die Suche in diesem Archiv wurde nicht rechtzeitig fertig. Seine Seiten können fehlen.",
  timelines: "Die Striche unter einem Ergebnis zeigen, wann es aufgenommen wurde.",
  notAllSearched:
    "Es wurde nichts gefunden, aber nicht jedes Archiv konnte durchsucht werden. Es kann passende Seiten geben.",
  indexing: (collections) => `Der Text von ${collections} wird noch indexiert. Es können Ergebnisse fehlen.`,
  withoutFullText: (collections) =>
    `Für ${collections} ist die Volltextsuche abgeschaltet. Geben Sie eine URL ein, um dort Aufnahmen zu finden.`,
  readAs: (query) => html`Ihre Suche wurde als <code>${query}</code> gelesen. Mit Klammern ändern Sie das.`,
  unsupported: (archives) =>
    html`Diese Archive können diese Verknüpfung von AND, OR und NOT nicht auswerten, daher fehlen ihre Seiten: ${archives}. Suchen Sie die Alternativen einzeln, um sie einzubeziehen.`,
  retry: "Erneut suchen",
  tips: html`Versuchen Sie weniger Wörter, eine andere Schreibweise oder einen Wortanfang wie <code>biblio*</code>. Verknüpfen Sie Wörter wie in <code>(Otter OR Dachs) NOT Reiher</code>. Eine URL wie <code>example.org/about</code> findet deren Aufnahmen.`,
  pages: (pages) => count(pages, "Seite", "Seiten"),
  atLeast: (pages) => `Mindestens ${pages}`,
  about: (pages) => `Etwa ${pages}`,
  estimate: (count) => `ca.\u00a0${count}`,
  localOnly: "nur dieses Archiv wurde durchsucht",
  searched: (archives) => `durchsucht: ${archives}`,
  nothingSearched: "kein Archiv wurde durchsucht",
  missing: (archives) => `ohne Antwort: ${archives}`,
  incomplete: "Ergebnisse unvollständig",
  self: "dieses Archiv",
  selfLabel: "Dieses Archiv",
  otherArchives: (archives) => count(archives, "anderes Archiv", "andere Archive"),
  archives: (archives) => count(archives, "Archiv", "Archive"),
  resultsHere: (results) => `${count(results, "Ergebnis", "Ergebnisse")} auf dieser Seite`,
  covered: "über Kopien durchsucht",
  collections: (collections) => count(collections, "Sammlung", "Sammlungen"),
  searchedCollections: (collections) => `Durchsucht: ${collections}`,
  searchedCopies: (collections, archives) => html`${collections}: stellvertretend antwortete ${archives}`,
  indexed: (pages) => `insgesamt ${pages}`,
  captures: (captures) => count(captures, "Aufnahme", "Aufnahmen"),
  years: (first, last) => `${first} bis ${last}`,
  inCollection: (collection) => `in ${collection}`,
  heldBy: (archives) => html`vorhanden in ${archives}`,
  alsoHeldBy: (archives) => html`auch vorhanden in ${archives}`,
  outOfReach: "hier nicht abrufbar, weil jenes Archiv eine ältere Version verwendet",
  similar: (pages) => `${count(pages, "ähnliche Seite", "ähnliche Seiten")} ausgelassen`,
  activeFilters: "Aktive Filter",
  removeFilter: (filter) => `Filter ${filter} entfernen`,
  filters: "Ergebnisse filtern",
  facets: {
    host: "Website",
    type: "Typ",
    language: "Sprache",
    collection: "Sammlung",
  },
  commonest: (values) => `Nur die ${values} häufigsten`,
  downloads: (csv, warc) =>
    html`Ergebnisse <a href="${csv}">als CSV</a> oder ihre Aufnahmen in diesem Archiv <a href="${warc}" download>als WARC</a> herunterladen`,
  limit: (hits) =>
    `Downloads enthalten nur die ersten ${hits} Ergebnisse. Grenzen Sie die Suche ein, um die übrigen zu erhalten.`,
  paging: "Weitere Ergebnisse",
  previous: "Vorherige Ergebnisse",
  next: "Nächste Ergebnisse",
  range: (first, last) => `Ergebnisse ${first} bis ${last}`,
  lastPage: (hits) =>
    `Nur die ersten ${hits} Ergebnisse sind abrufbar. Wählen Sie ein Jahr oder einen anderen Filter, um weitere zu sehen.`,
  order: "Reihenfolge der Ergebnisse",
  orders: { relevance: "Relevanz", newest: "Neueste", oldest: "Älteste" },
  partlySorted:
    "Einige Archive haben nur einen Teil ihrer Ergebnisse gesendet oder können nicht nach Datum sortieren. In dieser Reihenfolge können Seiten fehlen.",
  heldBack:
    "Unbekannte Archive erhalten höchstens vier von zehn Plätzen. Einige ihrer Seiten stehen daher weiter hinten.",
  byYear: "Passende Seiten nach Jahr",
  chooseYear: "Wählen Sie ein Jahr, um seine Aufnahmen zu sehen",
  inYear: (year, pages) => `${year}: ${pages}`,
  bounds: { from: (date) => `ab ${date}`, to: (date) => `bis ${date}` },
};
