import { VERIFICATION_VALID_DAYS } from "../../contract/copy-map.ts";
import { FORMATS } from "../../web/ui/formats.ts";
import { html } from "../../web/ui/html.ts";
import type { en } from "./texts.en.ts";

const { count, number } = FORMATS.de;
const files = (n: number) => count(n, "Datei", "Dateien");
const copies = (n: number) => count(n, "geprüfte Kopie", "geprüfte Kopien");
const collections = (n: number) => count(n, "Sammlung", "Sammlungen");
const have = (n: number) => (n === 1 ? "hat" : "haben");

export const de: typeof en = {
  card: { title: "Kopienübersicht", text: "Wie viele geprüfte Kopien es gibt, und wo" },
  title: (collection) => `Kopien von ${collection}`,
  allCollections: "Kopien aller Sammlungen",
  mirrorAt: (owner) => `Spiegel einer Sammlung von ${owner}`,
  mirrorOf: (collection, owner) => `Spiegel von ${collection} bei ${owner}`,
  reportAsHtml: "Signierter Bericht (HTML)",
  reportAsCsv: "Signierte Liste aller Dateien (CSV)",
  files,
  safety: {
    states: {
      damaged: "Beschädigt",
      orphaned: "Eigentümer verloren",
      "at-risk": "Gefährdet",
      unknown: "Noch unbekannt",
      copying: "Wird kopiert",
      "single-copy": "Nur eine Kopie",
      safe: "Sicher",
      deleted: "Vom Eigentümer gelöscht",
    },
    advice: {
      damaged: () =>
        "Kein Archiv kann den Schaden beheben. Der Eigentümer kann die Dateien aus einer Sicherung holen, erneut hochladen oder zurückziehen.",
      orphaned: (owner) =>
        `${owner} ist verloren. Bauen Sie das Archiv mit seinem Schlüssel neu auf, oder übernehmen Sie seine Sammlungen.`,
      "adoption-pending": (owner) =>
        `Die Sammlungen von ${owner} werden übernommen. Jedes Archiv mit Kopien muss das einmal unter „Zu entscheiden“ bestätigen.`,
      copying: () => "Kopien werden angelegt und geprüft.",
      "single-copy": () =>
        "Einige Dateien liegen nur in einem Archiv und, soweit bekannt, in keiner aktuellen Sicherung.",
      "takedown-unconfirmed": (holder) =>
        `${holder} hat eine Sperrung oder neue Regeln seit über einer Stunde nicht bestätigt und zeigt die Inhalte vielleicht noch. Fragen Sie dort nach, oder entfernen Sie das Archiv, wenn es nicht mehr besteht.`,
      unreachable: (archive) =>
        `${archive} ist nicht erreichbar. Prüfen Sie die Verbindung unter Partner, oder fragen Sie dort nach.`,
      "holder-lost": (holder) =>
        `${holder} ist verloren, und kein Mitglied kann einspringen. Der Koordinator kann eines aufnehmen, oder der Eigentümer senkt die Zahl der Kopien.`,
      "audits-failed": (holder) =>
        `${holder} besteht Stichproben nicht. Bitten Sie das Archiv, seinen Speicher zu prüfen.`,
      "no-approval": (member) => `Eine Kopie wartet, bis ${member} ein anderes Mitglied freigibt.`,
      "no-space": (holder) =>
        holder === ""
          ? "Kein Mitglied hat Platz für eine weitere Kopie. Jedes kann mehr Platz anbieten."
          : `${holder} hat keinen Platz. Bitten Sie um mehr, oder suchen Sie ein weiteres Archiv.`,
      "too-few-holders": () =>
        "Zu wenige Archive können eine Kopie aufbewahren. Der Eigentümer kann ein weiteres suchen oder die Zahl der Kopien senken.",
      "no-verified-copy": () =>
        "Manche Dateien haben bei keinem Partner eine geprüfte Kopie. Die Kopienübersicht des Eigentümers nennt sie.",
      stalled: () =>
        "Das Kopieren stockt, oder eine große Datei braucht lange. Die Kopienübersicht zeigt, welchem Archiv Dateien fehlen: Fragen Sie dort nach. Dateien mit verborgenen Seiten kopieren nur Verwahrer.",
      deleted: () => "Es werden keine Kopien mehr erwartet.",
      backup: () => "Die letzte Sicherung enthält alle ihre Dateien.",
    },
  },
  findings: {
    damaged: (n) => `${files(n)} ${have(n)} keine intakte Kopie.`,
    belowTarget: (fewest, target) => `Einige Dateien haben ${fewest} der ${target} gewünschten Kopien.`,
    byOwner: "Der Eigentümer meldet genug geprüfte Kopien. Dieses Archiv kann nicht alle nachprüfen.",
    unconfirmed:
      "Die Kopien lassen sich nicht bestätigen, weil diesem Archiv Dateien oder der Identitätsschlüssel seiner Sicherungen fehlen.",
    unknown: "Die Kopien wurden noch nicht gezählt.",
    empty: "Diese Sammlung hat keine Dateien.",
    enough: (fewest) => `Jede Datei hat mindestens ${copies(fewest)}.`,
    tooFew: (atRisk, all, min) =>
      `${number(atRisk)} von ${files(all)} ${have(atRisk)} ${min === 1 ? "keine geprüfte Kopie" : `weniger als ${copies(min)}`}.`,
    unattainable: (min, holders) =>
      `${number(min)} Kopien sind gewünscht, aber nur ${count(holders, "Archiv bewahrt", "Archive bewahren")} diese Sammlung auf.`,
    unverified: (min) => `Einige Dateien erreichen ${count(min, "Kopie", "Kopien")} nur mit ungeprüften Kopien.`,
  },
  advice: {
    NoMinimum: (settings) =>
      html`Legen Sie in den <a href="${settings}">Einstellungen</a> eine Mindestzahl fest, um bei zu wenigen Kopien gewarnt zu werden.`,
    Unverified: "Archive mit einer älteren Version melden keine Prüfungen. Bitten Sie sie um ein Update.",
    lowered: (mirror) =>
      `Der Eigentümer hat die Zahl der Kopien gesenkt. Hier gilt die frühere Zahl, bis Sie zustimmen. Tun Sie das auf der Seite des Spiegels, oder siehe archive-node mirror show ${mirror}`,
    ofMirror: "Der Eigentümer legt die Zahl der Kopien fest. Er kennt möglicherweise weitere Archive mit Kopien.",
  },
  status: { heading: "Geprüfte Kopien", empty: "Keine Sammlung dieses Archivs wurde bisher gezählt." },
  figures: {
    files: "Dateien",
    fewest: "Wenigste Kopien",
    wanted: (min, target) =>
      min === undefined
        ? "keine Mindestzahl"
        : `mindestens ${min}${target === undefined || target === min ? "" : `, Ziel ${target}`}`,
    atRisk: "Gefährdete Dateien",
    holders: "Archive",
    includingThis: "mit diesem Archiv",
  },
  chart: {
    heading: "Dateien nach Zahl der Kopien",
    columns: ["Geprüft", "Dateien", "Größe"],
    copies: (n) => (n === 0 ? "Keine Kopie" : count(n, "Kopie", "Kopien")),
    tooFew: "zu wenige",
    onlyClaimed: (n) => `Mit den nur gemeldeten, ungeprüften Kopien wären es für ${files(n)} genug.`,
  },
  indexes: {
    heading: "Archive mit Index",
    columns: ["Archiv", "Als indexiert gemeldet"],
    hint: "Diese Archive speichern nur Adressen und Texte und beantworten Suchanfragen. Sie zählen nicht als Kopien.",
    complete: "Vollständig",
    incomplete: "Unvollständig",
    missing: (n) => `Fehlend: ${number(n)}`,
  },
  holders: {
    heading: "Archive mit Kopien",
    stopped: (holder) => `${holder} kopiert nicht mehr`,
    shortages: {
      "collection-quota": "Sein Spiegel hat das Kontingent erreicht.",
      "disk-reserve": "Sein Volume ist voll.",
    },
    askForRoom: "Bitten Sie um mehr Platz, oder suchen Sie ein weiteres Archiv für Kopien.",
    columns: ["Archiv", "Gemeldeter Bestand", "Selbst geprüft", "Durch Stichproben bestätigt"],
    hint: `Eine Kopie zählt, wenn ihr Archiv vertrauenswürdig ist, antwortet und die Bytes in den letzten ${VERIFICATION_VALID_DAYS} Tagen mit ihrem Hash verglichen hat. Bei einer Stichprobe verlangt dieses Archiv einen Nachweis für eine zufällig gewählte Datei.`,
    self: "dieses Archiv",
    owner: "Eigentümer",
    states: {
      current: "Gezählt",
      reading: "Wird gezählt",
      unverified: "Ältere Version",
      unproven: "Besteht Stichproben nicht",
      unreachable: "Nicht erreichbar",
      refused: "Nicht mehr gemeldet",
      unadmitted: "Nicht zugelassen",
      untrusted: "Kein Vertrauen",
    },
    none: "Keine",
    damaged: (n) => `${number(n)} fehlend oder beschädigt`,
    failedAudits: (n) => `${number(n)} nicht bestanden`,
    lastContact: (date) => html`letzter Kontakt ${date}`,
    last: (time) => html`zuletzt ${time}`,
    allSince: (date) => html`alle seit ${date}`,
  },
  verify: {
    button: "Jetzt prüfen",
    heading: "Prüfung",
    columns: ["Archiv", "Geprüft", "Stand"],
    states: { waiting: "Wartet auf den Start", running: "Läuft", done: "Abgeschlossen", failed: "Fehlgeschlagen" },
    stale: "Unbekannt: keine Antwort",
    progress: (checked, all) => `${number(checked)} von ${files(all)}`,
    found: (n) => `${number(n)} fehlend oder beschädigt gefunden`,
    skipped: (n) =>
      `${count(n, "Archiv hat", "Archive haben")} die Anfrage nicht angenommen: nicht erreichbar, kein Vertrauen oder ältere Version.`,
  },
  transfers: {
    heading: "Laufende Übertragungen",
    policy: (name) => `Richtlinie ${name}`,
    mirror: (name) => `Spiegel ${name}`,
  },
  atRisk: {
    heading: "Gefährdete Dateien",
    columns: ["Datei", "Größe", "Kopien", "Geprüft bei"],
    absent: "Diesem Archiv fehlt die Datei",
    fetch: "Datei holen",
    fetchHint: "Ihr Inhalt wird Teil der Sammlung, wie beim Hochladen.",
    reason: "Grund für das Zurückziehen",
    withdraw: "Datei zurückziehen",
    withdrawHint:
      "Die Datei verlässt die Sammlung und diese Übersicht. Spiegel verbergen ihre Kopien und können sie löschen.",
    nobody: "Kein Archiv",
    claimedBy: (names) => html`nicht gezählt: ${names}`,
    damagedAt: (names) => html`fehlend oder beschädigt: ${names}`,
    paging: "Seiten der gefährdeten Dateien",
    first: "Erste Seite",
    next: "Weitere Dateien",
  },
  overview: {
    heading: "Sammlungen nach Archiv",
    hint: "Der Anteil der Dateien jeder Sammlung, von denen ein Archiv eine geprüfte Kopie hat.",
    columns: ["Sammlung", "Kopien"],
    self: "Dieses Archiv",
    mirror: "Spiegel",
    tooFew: (n, all) => `${number(n)} von ${collections(all)} ${n === 1 ? "braucht" : "brauchen"} Aufmerksamkeit.`,
    enough: (n, all) =>
      n === 0
        ? "Keine Sammlung ist nachweislich sicher."
        : `${number(n)} von ${collections(all)} ${n === 1 ? "ist" : "sind"} sicher.`,
    undecided: (n) =>
      `${collections(n)} ${have(n)} nur eine Kopie, oder Kopien, die noch nicht angelegt oder geprüft sind.`,
    fewest: (n, min) => `wenigste: ${number(n)}${min === undefined ? "" : `, Mindestzahl: ${min}`}`,
    atRisk: (n) => `${files(n)} gefährdet`,
    paging: "Seiten der Sammlungen",
    previous: "Zurück",
    next: "Weiter",
  },
  report: {
    title: (collection) => `Bericht über die Kopien von ${collection}`,
    date: "Datum",
    archive: "Ausgestellt von",
    nodeId: "Knoten-ID",
    origin: "Herkunft",
    software: "Software",
    moreFiles: "Weitere Dateien sind gefährdet. Der CSV-Bericht nennt alle.",
    incidents: {
      heading: "Schäden und Reparaturen",
      columns: ["Datei", "Ereignis", "Datum"],
      events: { missing: "Fehlte", damaged: "Beschädigt", repaired: "Repariert" },
      others: (count) => `Weitere Dateien: ${count}`,
      none: "Das ausstellende Archiv hat keine Schäden an seiner eigenen Kopie verzeichnet.",
      more: "Der CSV-Bericht nennt auch die früheren Ereignisse.",
    },
    methodHeading: "Methode",
    method: [
      "Jede Datei wird durch den SHA-256-Hash ihrer Bytes identifiziert. Ein Archiv prüft diesen Hash beim Empfang der Datei, danach regelmäßig und auf Anfrage.",
      `Eine Kopie gilt als geprüft, wenn das ausstellende Archiv ihrem Archiv vertraut und dieses antwortet und eine solche Prüfung in den letzten ${VERIFICATION_VALID_DAYS} Tagen meldet. Jedes Archiv zählt einmal, unabhängig von seinen Replikaten und Sicherungen.`,
      "Die Archive werden durch ihre Schlüssel identifiziert und melden über authentifizierte, verschlüsselte Verbindungen.",
      "Bei einer Stichprobe verlangt das ausstellende Archiv die Prüfsumme eines zufällig gewählten Teils einer Datei und vergleicht sie mit seiner eigenen. Eine Kopie, die ihre letzte Stichprobe nicht bestanden hat, zählt nicht.",
    ],
    limitsHeading: "Grenzen",
    limits: [
      "Prüfungen sind Angaben der Archive. Stichproben bestätigen nur einen Teil der Dateien, und nur solche, die das ausstellende Archiv selbst hat.",
      "Die Archive melden Zeitpunkte für die ganze Sammlung: Das Datum einer Datei ist der früheste mögliche Zeitpunkt ihrer letzten Prüfung.",
      "Genannt sind die Schäden und Reparaturen, die das ausstellende Archiv für seine eigene Kopie verzeichnet hat, ohne Lesereplikate.",
      "Der Bericht beweist nicht, dass Speicher, Standorte oder Personal der Archive voneinander unabhängig sind.",
      "Archive, die das ausstellende Archiv nicht kennt, fehlen. Dateien, die sich während der Erstellung ändern, können im alten oder neuen Zustand erscheinen.",
      "Der Bericht betrifft die Unversehrtheit der gespeicherten Bytes, nicht die Vollständigkeit oder Wiedergabe der Aufnahmen.",
      "Die Zeitangaben stammen von den Uhren der Archive. Die Signatur belegt den Aussteller und dass der Bericht unverändert ist. Sie ist kein vertrauenswürdiger Zeitstempel und zeigt nicht, ob der Schlüssel widerrufen wurde.",
    ],
    signatureHeading: "Signatur",
    signature:
      "Die letzte Zeile dieser Datei signiert alles davor mit dem Schlüssel des ausstellenden Archivs. Beziehen Sie dessen Knoten-ID aus einer vertrauenswürdigen Quelle und prüfen Sie die unveränderte Datei mit diesem Befehl, der kein Netz braucht:",
  },
};
