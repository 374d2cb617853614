import { FORMATS } from "../../web/ui/formats.ts";
import { html } from "../../web/ui/html.ts";
import type { en } from "./texts.en.ts";

const { count, size } = FORMATS.de;
const files = (number: number) => count(number, "Datei", "Dateien");

export const de: typeof en = {
  card: { title: "Spiegel", text: "Sammlungen anderer Archive aufbewahren" },
  title: "Spiegel",
  introduction:
    "Ein Spiegel ist eine schreibgeschützte Kopie der Sammlung eines Partners. Er folgt der Beschreibung, den Regeln und den Rücknahmen des Eigentümers.",
  empty: "Dieses Archiv spiegelt noch keine Sammlung.",
  allMirrors: "Alle Spiegel",
  forbidden: "Das Plattform-Team erlaubt hier keine neuen Spiegel. Es kann sie in einer SyncPolicy festlegen.",
  heading: (name) => `Spiegel ${name}`,
  follows: (collection, owner) => html`<code class="url">${collection}</code> von ${owner}`,
  size: (number, bytes) => `${files(number)}, ${size(bytes)}`,
  missing: (number, bytes) => `Fehlend: ${files(number)}${bytes > 0 ? ` (${size(bytes)})` : ""}`,
  elsewhere: (number) => `${files(number)} bei anderen Archiven`,
  confirmed: (time) => html`Regeln bestätigt am ${time}`,
  states: {
    Waiting: "wartet auf den Eigentümer",
    Following: "folgt",
    OwnerUnreachable: "Eigentümer nicht erreichbar",
    Refused: "vom Eigentümer abgelehnt",
    Closed: "geschlossen",
    Conflict: "Name vergeben",
    Removed: "entfernt, Dateien behalten",
  },
  findings: {
    current: (owner, title) => html`Die Kopie von ${title} (${owner}) ist aktuell.`,
    copying: (owner, title) => html`Dieses Archiv kopiert ${title} von ${owner}.`,
    stuck: (owner, title) => html`Dieses Archiv kann ${title} von ${owner} nicht vollständig kopieren.`,
    standby: (owner, title) => html`Dieses Archiv steht als Ersatz für ${title} von ${owner} bereit.`,
    suspended: (owner, title) => html`Dieses Archiv hat das Kopieren von ${title} (${owner}) ausgesetzt.`,
    Following: (owner, title) => html`Dieses Archiv folgt den Regeln von ${owner} für ${title}.`,
    Waiting: (owner, title) => html`Dieses Archiv wartet darauf, dass ${owner} die Regeln von ${title} bestätigt.`,
    OwnerUnreachable: (owner, title) => html`Dieses Archiv erreicht ${owner}, den Eigentümer von ${title}, nicht.`,
    Refused: (owner, title) => html`${owner} lässt dieses Archiv ${title} nicht kopieren.`,
    Closed: (owner, title) => html`Die Kopie von ${title} (${owner}) ist für Leser geschlossen.`,
    Conflict: (owner, title) => html`Dieses Archiv kann ${title} von ${owner} nicht unter diesem Namen spiegeln.`,
    Removed: (owner, title) => html`Dieses Archiv spiegelt ${title} von ${owner} nicht mehr.`,
    trashed: (owner, title) => html`${owner} hat ${title} in den Papierkorb verschoben.`,
    deleted: (owner, title) => html`${owner} hat ${title} gelöscht.`,
    "owner-left": (owner, title) => html`${owner}, der Eigentümer von ${title}, ist kein Partner dieses Archivs mehr.`,
    "new-owner": (owner, title) => html`${owner} hat ${title} an ein Archiv übergeben, das mehr davon ausblendet.`,
    revoked: (owner, title) => html`${owner} lässt dieses Archiv ${title} nicht mehr aufbewahren.`,
    "unknown-rule": (owner, title) =>
      html`${owner} hat für ${title} eine Regel festgelegt, die dieses Archiv nicht kennt.`,
    unsupported: (owner, title) => html`${owner} nutzt eine Version, von der sich ${title} nicht spiegeln lässt.`,
    "not-custodian": (owner, title) =>
      html`${owner} hat ${title} privat gemacht und lässt dieses Archiv nichts mehr kopieren.`,
  },
  advice: {
    current: "Dieses Archiv übernimmt neue Dateien, Regeln und Rücknahmen des Eigentümers.",
    standby: "Es kopiert die Sammlung, wenn ein anderes Archiv verloren geht.",
    suspended: "Neue Beschränkungen des Eigentümers gelten hier weiterhin.",
    OwnerUnreachable:
      "Die zuletzt bekannten Regeln gelten, bis der Eigentümer zurück ist oder dieser Spiegel einem neuen folgt.",
    Refused:
      "Bitten Sie den Eigentümer, diesem Archiv zu vertrauen und es bei einer beschränkten Sammlung als Verwahrer zu benennen.",
    Removed:
      "Sie können die Sammlung erneut spiegeln, sie nach dem Verlust des Eigentümers übernehmen oder die Kopie löschen.",
    trashed:
      "Sie müssen nichts tun. Leser sehen die Sammlung wieder, wenn der Eigentümer sie innerhalb von 30 Tagen wiederherstellt.",
    deleted:
      "Leser sehen die Sammlung nicht. War das ein Versehen, kann der Eigentümer zurückholen, was hier aufbewahrt ist.",
    "owner-left":
      "Leser sehen die Sammlung nicht, weil Rücknahmen nicht ankämen. Übernehmen Sie sie, wenn der Eigentümer verloren ist, oder werden Sie wieder Partner.",
    "new-owner": "Leser sehen die Sammlung erst, wenn Sie dem neuen Eigentümer zustimmen.",
    revoked: "Leser sehen die Sammlung nicht. Fragen Sie den Eigentümer, ob Sie die Kopie löschen sollen.",
    "unknown-rule": "Leser sehen die Sammlung erst nach einem Upgrade dieses Archivs.",
    unsupported: "Bitten Sie den Eigentümer um ein Upgrade, oder kopieren Sie die Dateien mit einer Richtlinie.",
    "not-custodian": "Für neue Dateien muss der Eigentümer dieses Archiv als Verwahrer benennen.",
  },
  quoted: (title) => html`„${title}“`,
  kept: (number) => (number === 1 ? "Die Datei hier bleibt erhalten." : `Die ${files(number)} hier bleiben erhalten.`),
  storedAs: (name) => html`gespeichert als <code>${name}</code>`,
  figures: {
    files: "Dateien hier",
    size: "Größe",
    limit: (bytes) => `von höchstens ${size(bytes)}`,
    missing: "Zu kopierende Dateien",
  },
  status: {
    pending: {
      deletions: "Der Eigentümer hat Dateien zurückgezogen. Sie sind hier ausgeblendet und noch nicht gelöscht.",
      handover: "Die Sammlung hat einen neuen Eigentümer. Dieser Spiegel folgt noch dem bisherigen.",
      fewerCopies: "Der Eigentümer will weniger Kopien. Hier gelten noch die bisherigen Zahlen.",
      opening: "Der Eigentümer zeigt mehr als bisher. Hier ist es noch ausgeblendet.",
      custodians:
        "Der Eigentümer hat neue Verwahrer benannt. Sie können hier noch keine beschränkten Dateien kopieren.",
    },
    review: "Änderung prüfen",
  },
  owner: (link) => html`Eigentümer: ${link}`,
  ofGroup: (link) => html`verwaltet von der Gruppe ${link}`,
  substitute: "Ersatz",
  standby: (number) => `Ersatz für ${count(number, "Sammlung", "Sammlungen")} in Gruppen`,
  standbyHint: "Dieses Archiv folgt nur ihren Regeln. Es kopiert eine, wenn ein anderes Archiv verloren geht.",
  suspended: "ausgesetzt",
  dark: "gesperrte Kopie",
  darkHint:
    "Die Sammlung enthält beschränkte Inhalte. Weitere Dateien mit ausgeblendeten Inhalten erhalten nur ihre Verwahrer. Leser und Personal sehen hier nur, was der Eigentümer öffentlich zeigt. Die Dateien sind nicht verschlüsselt: Wer diesen Server verwaltet, kann sie lesen.",
  indexOnly: "nur Index",
  indexOnlyHint:
    "Dieses Archiv speichert Adressen und Texte und beantwortet Suchanfragen. Zum Anzeigen holt es die Seiten von den Archiven mit Kopien. Es zählt nicht als Kopie.",
  needsConsent: "braucht Ihre Zustimmung",
  ownFiles: (link) => html`Dateien, die der Eigentümer nicht hat, wurden nach ${link} verschoben.`,
  allCopies: "Zustand der Sammlung:",
  browse: "Ansehen",
  copyMap: "Kopien",
  offers: {
    title: "Sammlungen, die Partner anbieten",
    link: "Angebote der Partner ansehen",
    noPeers: "Dieses Archiv hat noch keinen vertrauten Partner.",
    invite: "Ein Archiv einladen",
    none: "Er bietet diesem Archiv keine Sammlung an.",
    unreachable: "Er hat nicht geantwortet.",
    unsupported: "Seine Version lässt sich nicht spiegeln. Eine Richtlinie kann seine Dateien kopieren.",
    newPolicy: "Neue Richtlinie",
    ownedBy: (owner) => `gehört ${owner}`,
    mirroredAs: (link) => html`Hier gespiegelt als ${link}`,
    add: "Spiegeln",
    options: "Weitere Optionen",
    more: "Weitere Partner",
  },
  consent: {
    decline: "Ablehnen",
    declined: "Abgelehnte Änderungen",
    declinedHint: "Der Eigentümer kann sehen, dass Sie sie abgelehnt haben. Sie können weiterhin zustimmen.",
    copies: (min, target, max) => `mindestens ${min}, Ziel ${target}, höchstens ${max}`,
    ended: (pages, number) => `Aufgehobene Rücknahmen: ${count(pages, "Seite", "Seiten")}, ${files(number)}`,
    restricted: (number) =>
      `Der Eigentümer hat ${files(number)} hinzugefügt, die dieses Archiv in der in Klammern genannten Sammlung beschränkt oder zurückgenommen hat. Fragen Sie ihn, bevor Sie zustimmen.`,
    from: "Jetzt",
    to: "Nach der Zustimmung",
    days: (days) => (days === 0 ? "keine" : count(days, "Tag", "Tage")),
    removedRules: "Entfällt",
    addedRules: "Neu",
    accept: "Zustimmen",
    happened: {
      deletions: (owner, title) => html`${owner} hat Dateien aus ${title} zurückgezogen.`,
      fewerCopies: (owner, title) => html`${owner} wünscht weniger Kopien von ${title}.`,
      opening: (owner, title) => html`${owner} zeigt jetzt mehr von ${title}.`,
      fromTrash: (owner, title) => html`${owner} hat ${title} aus dem Papierkorb wiederhergestellt.`,
      reopening: (owner, title) => html`${owner} bietet ${title} wieder an. Hier ist die Sammlung noch geschlossen.`,
      custodians: (owner, title) => html`${owner} hat neue Verwahrer für ${title} benannt.`,
      handover: (owner, title) => html`${owner} hat ${title} an ein anderes Archiv übergeben.`,
    },
    follows: {
      deletions: "Sie sind hier ausgeblendet und bleiben erhalten, bis Sie sie löschen.",
      fewerCopies: "Mit Ihrer Zustimmung können hier Kopien gelöscht werden. Bis dahin gelten die bisherigen Zahlen.",
      opening:
        "Mit Ihrer Zustimmung wird das auch hier gezeigt. Fragen Sie bei einer unerwarteten Änderung zuerst den Eigentümer.",
      custodians: "Mit Ihrer Zustimmung können sie alle Dateien der Sammlung von hier kopieren, auch beschränkte.",
      handover:
        "Mit Ihrer Zustimmung folgt dieser Spiegel dem neuen Eigentümer. Name, Dateien und Beschränkungen bleiben.",
    },
    erase: "Dateien löschen",
    instead: (after, before) => `${after} (bisher: ${before})`,
  },
  form: {
    ofCampaign: (name, keepAll) =>
      `Er gehört zur Kampagne ${name} und enthält ${keepAll ? "alle Dateien" : "nur die Dateien, die dieses Archiv crawlt, und Zweitkopien"}. Ändern Sie das in der Kampagne, oder verlassen Sie sie, um den Spiegel zu entfernen.`,
    ofGroup: (link) =>
      html`Die Gruppe ${link} verwaltet diese Kopie. Den angebotenen Platz und Ihre Zustimmung im Voraus ändern Sie auf ihrer Seite.`,
    newMirror: "Neuer Spiegel",
    settings: "Einstellungen",
    groups: { part: "Nur ein Teil", rules: "Strengere Regeln hier", consent: "Zustimmung im Voraus" },
    create: "Spiegel anlegen",
    save: "Speichern",
    access: { Public: "Wie beim Eigentümer", Federation: "Nur vertraute Partner", Private: "Niemand" },
    consent: {
      deletions: "Dateien löschen, die der Eigentümer zurückzieht",
      fewerCopies: "Weniger Kopien annehmen",
      opening: "Mehr zeigen, wenn der Eigentümer es tut",
      custodians: "Neue Verwahrer annehmen",
    },
    consentHint:
      "Sonst wartet jede solche Änderung auf Sie, damit ein gestohlener Schlüssel Ihre Kopie weder vernichten noch veröffentlichen kann.",
  },
  labels: {
    name: "Name in diesem Archiv",
    site: "Websites",
    from: "Von",
    to: "Bis",
    divided: "Dateien unter den Archiven aufteilen, statt alle zu kopieren",
    access: "Wer darf lesen",
    embargo: "Sperrfrist",
    exclude: "Ausschlüsse",
    rule: "Sichtbarkeitsregeln",
    consent: "Zustimmung im Voraus",
    bandwidth: "Bandbreite",
    quota: "Kontingent",
    suspend: "Kopieren aussetzen",
    indexOnly: "Nur Index: die Sammlung hier durchsuchen, die Dateien bei den anderen Archiven lassen",
    takeOver: "Meine Sammlung dieses Namens zum Spiegel machen, ohne ihre Dateien erneut zu kopieren",
  },
  hints: {
    site: "Ein Host je Zeile, etwa example.org. Dateien mit einer Aufnahme davon werden ganz kopiert.",
    from: "Ein Jahr, Monat oder Tag, etwa 2014-05.",
    embargo: "Etwa 30d oder 2y.",
    exclude: "Eine URL, ein Präfix oder ein Host je Zeile.",
    quota: "Bei dieser Größe, etwa 500 GB, endet das Kopieren, und der Eigentümer erfährt es. Vorgabe: unbegrenzt.",
    bandwidth: "Bytes pro Sekunde, etwa 10 MB. Vorgabe: unbegrenzt.",
  },
  adopt: {
    heading: "Sammlung übernehmen",
    hint: "Wenn der Eigentümer endgültig ausfällt, kann die Sammlung mit Regeln, Beschreibung und Schlagwörtern an dieses Archiv übergehen. Ihr Personal kann dann alles darin lesen und ändern.",
    inGroup: (link) =>
      html`Sobald der Eigentümer als verloren gilt, bietet die Gruppe ${link} seine Sammlungen zur Übernahme an.`,
    confirm: "Der Eigentümer kehrt nicht zurück",
    submit: "Übernehmen",
  },
  remove: {
    heading: "Spiegel entfernen",
    hint: "Die Dateien bleiben schreibgeschützt erhalten, wenn Sie sie nicht löschen. Neue Beschränkungen des Eigentümers gelten weiterhin.",
    deleteFiles: "Dateien löschen. Das lässt sich nicht rückgängig machen",
    submit: "Spiegel entfernen",
  },
  lastCopy:
    "Diese Kopie ist womöglich die letzte. Hat der Eigentümer versehentlich gelöscht, kann er die Dateien unter „Inhalte zurückholen“ zurückholen, solange Sie sie behalten. Fragen Sie nach, bevor Sie sie löschen.",
  errors: {
    MIRROR_UNKNOWN: "Diesen Spiegel gibt es nicht.",
    MIRROR_EXISTS: "Ein anderer Spiegel hat diesen Namen. Wählen Sie einen anderen.",
    ALREADY_MIRRORED: "Dieses Archiv spiegelt die Sammlung bereits.",
    MIRROR_NAME_TAKEN:
      "Eine Sammlung dieses Archivs hat diesen Namen. Wählen Sie einen anderen, oder machen Sie sie zum Spiegel.",
    MIRROR_NAME_RESERVED:
      "Dieser Name bleibt nach dem Löschen oder als öffentlicher Name reserviert. Wählen Sie einen anderen.",
    MIRROR_ADOPTED: "Dieses Archiv hat die Sammlung übernommen. Sie ist kein Spiegel mehr.",
    MIRROR_FORBIDDEN: "Das Plattform-Team erlaubt hier keine neuen Spiegel.",
    FILES_NOT_OWNERS:
      "Die Sammlung hat Dateien, die dem neuen Eigentümer fehlen. Warten Sie, oder wählen Sie einen anderen Namen.",
    TAKE_OVER_RUNNING: "Die Sammlung wird noch zum Spiegel umgewandelt. Versuchen Sie es später erneut.",
    MIRRORS_UNSUPPORTED:
      "Die Version des Partners lässt sich nicht spiegeln. Eine Richtlinie kann seine Dateien kopieren.",
    MIRROR_PEER_UNREACHABLE: "Der Partner ist nicht erreichbar.",
    NOT_OFFERED:
      "Der Partner bietet diese Sammlung nicht an. Ist sie beschränkt, muss der Eigentümer dieses Archiv als Verwahrer benennen.",
    CONSENT_OUTDATED: "Der Eigentümer hat dies inzwischen geändert. Prüfen Sie es erneut.",
    OWNER_REACHABLE: "Der Eigentümer antwortet noch. Nur eine verwaiste Sammlung kann übernommen werden.",
    FOLLOWS_BY_DECLARATION:
      "Dieser Spiegel ist an anderer Stelle deklariert. Tragen Sie dort den neuen Eigentümer und seine Sammlung ein, und ergänzen Sie takeOver.",
    NOT_ADOPTABLE: "Die Sammlung kann nicht übernommen werden:",
  },
};
