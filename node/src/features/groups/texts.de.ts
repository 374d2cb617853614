import { FORMATS } from "../../web/ui/formats.ts";
import { html } from "../../web/ui/html.ts";
import type { en } from "./texts.en.ts";

const { count, number, size } = FORMATS.de;
const collections = (all: number) => count(all, "Sammlung", "Sammlungen");
const members = (all: number) => count(all, "Mitglied", "Mitglieder");
const copies = (some: number, wanted: number, how: string) =>
  some > wanted
    ? `${number(some)} ${how}, ${number(wanted)} gewünscht`
    : `${number(some)} von ${number(wanted)} ${how}`;

export const de: typeof en = {
  card: { title: "Gruppen", text: "Einmal beitreten, und die Mitglieder bewahren ihre Sammlungen füreinander auf" },
  introduction:
    "Die Archive einer Gruppe suchen gemeinsam und bewahren ihre Sammlungen füreinander auf. Jedes bietet Speicherplatz an. Die Gruppe verteilt die Kopien, prüft sie und ersetzt verlorene.",
  empty: "Dieses Archiv ist noch in keiner Gruppe.",
  forbidden: "Das Plattform-Team erlaubt hier keine neuen Gruppen. Es kann eine als FederationGroup festlegen.",
  allGroups: "Alle Gruppen",
  cancel: "Abbrechen",
  memberCount: members,
  self: "dieses Archiv",
  coordinator: "Koordinator",
  offers: (bytes) => `Dieses Archiv bietet ${size(bytes)} an`,
  coordinatedBy: (name) => html`koordiniert von ${name}`,
  usedOf: (used, offered) => `${size(used)} von ${size(offered)}`,
  states: {
    Joining: "Dieses Archiv wartet auf die Liste der Mitglieder.",
    Refused: "Dieses Archiv wurde nicht in die Gruppe aufgenommen.",
    Leaving: "Dieses Archiv verlässt die Gruppe.",
    Left: "Dieses Archiv hat die Gruppe verlassen.",
    Removed: "Der Koordinator hat dieses Archiv aus der Gruppe ausgeschlossen.",
  },
  findings: {
    alone: "Die Gruppe hat noch kein weiteres Mitglied.",
    invite: "Laden Sie unten das erste ein.",
    noCollections: "In der Gruppe ist noch keine Sammlung.",
    add: "Geben Sie unten eine in die Gruppe.",
    safe: (all) => (all === 1 ? "Die Sammlung hat alle ihre Kopien." : `Alle ${collections(all)} haben ihre Kopien.`),
    verified: "Jede Datei ist in so vielen Archiven geprüft, wie ihr Eigentümer will.",
    atRisk: (some, all) => `Bei ${number(some)} von ${collections(all)} fehlen geprüfte Kopien.`,
    needHelp: (some, all) =>
      `${number(some)} von ${collections(all)} ${some === 1 ? "braucht" : "brauchen"} Aufmerksamkeit.`,
    tooFewMembers:
      "Die Gruppe hat weniger Mitglieder, als Kopien gewünscht sind. Nehmen Sie eines auf, oder senken Sie die Zahl der Kopien.",
    ownAtRisk: (own) => (own === 0 ? "Keine davon gehört Ihnen." : `Davon gehören Ihnen: ${number(own)}.`),
    missing: (bytes) => `Der Gruppe fehlen ${size(bytes)}. Bieten Sie mehr Platz an oder nehmen Sie ein Mitglied auf.`,
    leaving: (done, all, bytes) =>
      `Anderswo geprüft: ${number(done)} von ${collections(all)}, die es aufbewahrt. Noch zu ersetzen: ${size(bytes)}.`,
  },
  figures: {
    members: "Mitglieder",
    connected: (all) => `${number(all)} verbunden`,
    collections: "Sammlungen",
    used: "Belegter Platz",
    offered: (bytes) => `von ${size(bytes)}`,
    missing: "Fehlender Platz",
    none: "keiner",
  },
  tasks: {
    heading: "Zu entscheiden",
    unapproved: (name) => html`${name} ist ein neues Mitglied und wartet auf Ihre Freigabe.`,
    approvalHint:
      "Ein freigegebenes Mitglied ist ein vertrauter Partner und darf Ihre beschränkten Sammlungen aufbewahren. Andere erhalten nur öffentliche.",
    approve: "Freigeben",
    decline: "Nicht freigeben",
    approveAll: (all) => `Alle ${number(all)} freigeben`,
    removed: (name) => html`Der Koordinator hat ${name} ausgeschlossen.`,
    removedHint: "Es erhält keine neuen Kopien. Seinen Zugang behält es, bis Sie bestätigen.",
    confirm: "Ausschluss bestätigen",
    coordinatorLost: (name) => html`Der Koordinator ${name} ist verloren.`,
    coordinatorHint:
      "Kopien werden weiter repariert, aber niemand kann Mitglieder aufnehmen oder ausschließen. Einigen Sie sich auf einen Nachfolger.",
    takeOver: "Koordination anbieten",
    successor: (name) => html`${name} bietet an, die Gruppe zu koordinieren.`,
    successorHint: "Nehmen Sie nur an, wenn dessen Verwaltung Ihnen das mitgeteilt hat.",
    accept: "Annehmen",
    missingApproval: (by, of) => html`${by} hat ${of} nicht freigegeben.`,
    ownApproval: (of) => html`Sie haben ${of} nicht freigegeben.`,
    approvalBlocks: (all) =>
      `Das kann die Reparatur von ${count(all, "beschränkten Sammlung", "beschränkten Sammlungen").replace(/^1 /, "einer ")} verhindern.`,
    askThem: "Wenden Sie sich an dessen Verwaltung.",
    released: (name, bytes) => html`Die Gruppe braucht Ihre Kopie ${name} (${size(bytes)}) nicht mehr.`,
    releasedHint: "Genug andere Kopien sind geprüft. Wenn Sie Ihre löschen, wird ihr Platz frei.",
    unwanted: (name, bytes) =>
      html`Der Eigentümer braucht Ihre Kopie ${name} (${size(bytes)}) nicht mehr, aber dieses Archiv kann nicht bestätigen, dass sie entbehrlich ist.`,
    unwantedHint:
      "Zu wenige andere Kopien sind geprüft, oder eine Änderung wartet auf Ihre Zustimmung. Fragen Sie den Eigentümer, bevor Sie sie unter Spiegel löschen.",
    free: "Kopie löschen",
    offered: (from, name) => html`${from} bietet Ihnen an, ${name} als Eigentümer zu übernehmen.`,
    offeredHint: "Wenn Sie annehmen, entscheiden Sie über Regeln und Kopien, und Ihr Personal kann alles darin lesen.",
    accepted: (name) => html`Sie haben ${name} angenommen. Die Sammlung gehört Ihnen, sobald Sie alle Dateien haben.`,
    handingOver: (name, to) => html`Sie bieten ${name} dem Mitglied ${to} an.`,
    handover: {
      blocked:
        "Das Mitglied bewahrt die Sammlung noch nicht auf. Es muss verbunden sein und braucht genug Platz und gegenseitige Freigabe.",
      copying: "Das Mitglied kopiert die Dateien.",
      offered: "Die Verwaltung des Mitglieds muss das Angebot annehmen.",
      accepted: "Das Mitglied hat das Angebot angenommen.",
    },
    cancelHandover: "Angebot zurückziehen",
    more: (all) => `und ${number(all)} weitere`,
  },
  lost: {
    orphaned: (name, titles) => html`${name} ist verloren. Ohne Eigentümer: ${titles}.`,
    departed: (name, titles) => html`${name} nimmt nicht mehr teil. Ohne Eigentümer: ${titles}.`,
    orphanedHint:
      "Fragen Sie zuerst dessen Personal: Mit seinem Schlüssel lässt es sich wieder aufbauen. Sonst übernimmt ein Mitglied seine Sammlungen, und die anderen bestätigen das hier.",
    restored: (name, titles) =>
      html`${name} ist die frühere Identität dieses Archivs. Die Gruppe führt sie noch als Eigentümer von ${titles}.`,
    restoredHint:
      "Wenn ihr Schlüssel endgültig verloren ist, übernehmen Sie die Sammlungen. Die aufbewahrenden Archive bestätigen das und behalten ihre Dateien.",
    adopted: (by, titles, name) => html`${by} hat ${titles} von ${name} übernommen.`,
    adoptedHint:
      "Bestätigen Sie nur, wenn dessen Verwaltung Ihnen das mitgeteilt hat. Ihre Kopien folgen dann diesem Mitglied, und es kann alle ihre Dateien lesen, auch beschränkte. Keine Beschränkung wird aufgehoben, und nichts wird gelöscht.",
    unconfirmed: "Eine Übernahme wartet auf Ihre Entscheidung.",
    unconfirmedHint: "Bis Sie bestätigen, bleibt hier sichtbar, was der neue Eigentümer zurückzieht.",
    incomplete: "Eine Übernahme ist noch nicht abgeschlossen.",
    contested: "Mehrere Mitglieder haben übernommen. Einigen Sie sich mit den anderen Archiven auf eines.",
    returned: (by, titles) => html`${by} hat ${titles} übernommen. Auch dieses Archiv führt sich als Eigentümer.`,
    returnedHint:
      "Archive, die das bestätigt haben, folgen diesem Mitglied. Wenn Sie es anerkennen, behalten Sie einen schreibgeschützten Spiegel, und das Mitglied kann Ihnen die Sammlungen zurückgeben.",
    waiting: (titles) => html`Die Übernahme von ${titles} läuft.`,
    waitingHint:
      "Der neue Eigentümer holt zuerst die neuesten Regeln und fehlende Dateien von den anderen Archiven. Jedes von ihnen bestätigt die Übernahme einmal.",
    member: (name) => html`${name} ist verloren.`,
    memberHint: "Seine Kopien werden ersetzt. Schließen Sie es aus, wenn es nicht zurückkehrt.",
    instead: "Sammlungen lesbar halten",
    anyway: "Oder das Mitglied jetzt ausschließen",
    actions: {
      adopt: "Übernehmen",
      "adopt-and-remove": "Übernehmen und verlorenes Mitglied ausschließen",
      confirm: "Übernahme bestätigen",
      "confirm-and-remove": "Bestätigen und verlorenes Mitglied ausschließen",
      yield: "Übernahme anerkennen",
    },
    newIdentity: "Dieses Archiv wurde ohne seinen Schlüssel wiederhergestellt. Die Gruppe kennt es deshalb nicht.",
    newIdentityHint:
      "Wenn Sie den Schlüssel haben, stellen Sie es damit erneut wieder her. Sonst treten Sie mit einer neuen Einladung bei und übernehmen dann auf dieser Seite Ihre früheren Sammlungen. War dieses Archiv der Koordinator, wählen die Mitglieder zuerst einen neuen.",
  },
  picture: {
    heading: "Wer was für wen aufbewahrt",
    label: (all) => `${members(all)} und die Kopien zwischen ihnen. Die Tabellen darunter enthalten dieselben Angaben.`,
    gives: (name) => html`Kopien, die andere für ${name} aufbewahren`,
    takes: "Kopien, die es für andere aufbewahrt",
    incomplete: "unvollständige oder verlorene Kopie",
    space: "Ring: belegter Platz",
    arrow: (owner, holder, all, bytes) => `${holder} bewahrt ${collections(all)} von ${owner} auf (${size(bytes)})`,
    keeps: (all, owners) =>
      all === 0 ? "Bewahrt keine Sammlung für andere auf." : `Bewahrt ${collections(all)} für ${members(owners)} auf.`,
    owns: (all, holders) =>
      all === 0
        ? "Hat keine Sammlung in der Gruppe."
        : `Hat ${collections(all)} in der Gruppe, bei ${count(holders, "Mitglied", "Mitgliedern")}.`,
    choose: "Mitglied",
    show: "Anzeigen",
    unapprove: "Freigabe zurückziehen",
    remove: "Aus der Gruppe ausschließen",
    makeCoordinator: "Zum Koordinator machen",
  },
  whatIf: {
    heading: (name) => html`Was, wenn ${name} morgen verschwände?`,
    unaffected: "Keine Sammlung der Gruppe würde eine Kopie verlieren.",
    repaired: "Keine Sammlung der Gruppe ginge verloren, und jede bekäme alle Kopien zurück.",
    short: (all) => `Keine Sammlung der Gruppe ginge verloren, aber bei ${collections(all)} würden Kopien fehlen.`,
    lost: (all) => `${collections(all)} ${all === 1 ? "ginge" : "gingen"} verloren.`,
    missing: (bytes) => `Der Gruppe würden ${size(bytes)} fehlen.`,
    remaining: (left, wanted) => copies(left, wanted, "Kopien bleiben"),
    copiedBy: (names) => html`neu kopiert von ${names}`,
    onlyGroup: "Das gilt nur für die Sammlungen in der Gruppe. Das Mitglied kann weitere haben.",
    allOwn: "Dieses Archiv hat keine eigenen Dateien außerhalb der Gruppe.",
    outside: {
      lost: "Außerhalb der Gruppe, mit Dateien ohne weitere Kopie und ohne aktuelle Sicherung",
      unknown: "Außerhalb der Gruppe und noch nicht gezählt",
      backup: "Außerhalb der Gruppe, mit dem Stand der letzten Sicherung wiederherstellbar",
      copied: "Außerhalb der Gruppe, mit Kopien in anderen Archiven",
    },
    outcomes: {
      lost: "verloren",
      "no-space": "kein Platz für die Reparatur",
      "no-approval": "eine Freigabe fehlt",
      "no-member": "kein Mitglied als Ersatz",
      repaired: "repariert",
      enough: "genug Kopien",
    },
    brief: {
      unconfirmed: "nicht bestätigt",
      safe: "kein Verlust in der Gruppe",
      short: (all) => `${number(all)} mit zu wenigen Kopien`,
      lost: (all) => `${number(all)} verloren`,
    },
    hint: (seconds) =>
      `Eine Schätzung nach den Angaben der Mitglieder. Reparaturen beginnen nach ${seconds < 86_400 ? "weniger als einem Tag" : count(Math.round(seconds / 86_400), "Tag", "Tagen")}.`,
  },
  members: {
    heading: "Mitglieder",
    columns: ["Mitglied", "Zustand", "Belegter Platz", "Sammlungen", "Wenn es verschwände"],
    health: {
      connected: "verbunden",
      away: "abwesend",
      lost: "verloren",
      unknown: "noch nicht gefragt",
      blocked: "gesperrt",
    },
    departures: { leaving: "tritt aus", removed: "ausgeschlossen" },
    unapproved: "nicht freigegeben",
    since: (time) => html`seit ${time}`,
    collections: (own, kept) => `${number(own)} eigene, ${number(kept)} für andere`,
  },
  collections: {
    own: "Ihre Sammlungen in der Gruppe",
    others: "Sammlungen der anderen Mitglieder",
    handOverHeading: "Eine Sammlung an ein anderes Mitglied übergeben",
    newOwner: "Neuer Eigentümer",
    handOver: "Übergeben",
    none: "Noch keine.",
    columns: ["Sammlung", "Kopien", "Aufbewahrt von", "Ersatz"],
    restricted: "beschränkt",
    unnamed: "Eine beschränkte Sammlung",
    divided: "auf mehrere Archive verteilt",
    of: (owner) => html`von ${owner}`,
    verified: (some, wanted) => copies(some, wanted, "geprüft"),
    unverified: "nicht geprüft",
    reported: (some, wanted) => copies(some, wanted, "gemeldet"),
    missing: (bytes) => `${size(bytes)} fehlen`,
    evidence: "Nachweis",
    kept: {
      standby: "angefragt",
      copying: "kopiert",
      full: "kein Platz",
      declined: "abgelehnt",
      released: "entlassen",
    },
    showAll: (all) => `Alle ${number(all)} anzeigen`,
    collection: "Sammlung",
    copies: "Kopien, mit Ihrer eigenen",
    place: "In der Gruppe aufbewahren",
    placeHint:
      "Beschränkte Sammlungen gehen nur an Mitglieder, die Sie freigegeben haben. Deren Verwaltung kann die Dateien lesen.",
  },
  fields: {
    name: "Name der Gruppe",
    localName: "Name in diesem Archiv",
    space: "Platz, den Sie anbieten",
    spaceHint: "Für die Sammlungen anderer Mitglieder, etwa 500 GB oder 2 TB. Sie können ihn später ändern.",
    badSpace: "Geben Sie den Platz als Größe an, etwa 500 GB oder 2 TB.",
    show: "Öffentliche Sammlungen, die Sie aufbewahren",
    shown: {
      Unlisted: "sind hier durchsuchbar und lesbar, aber nicht aufgeführt",
      Listed: "sind hier wie Ihre eigenen aufgeführt",
      Hidden: "erscheinen hier nicht",
    },
    inAdvance: "Im Voraus zustimmen",
    approveAll: "Mitglieder freigeben, die später beitreten",
    consent: {
      deletions: "Dateien, die ihr Eigentümer zurückzieht, nach 30 Tagen löschen",
      fewerCopies: "Kopien, die die Gruppe nicht mehr braucht, nach 30 Tagen löschen",
      opening: "Mehr zeigen, wenn ein Eigentümer es tut",
      handovers: "Einer Sammlung zu einem neuen Eigentümer folgen, den Sie freigegeben haben",
    },
    consentHint:
      "Was Sie nicht ankreuzen, wartet auf Ihren Klick. So kann ein gestohlener Schlüssel Kopien weder zerstören noch veröffentlichen.",
    site: "Einrichtung oder Standort",
    siteHint: "Mitglieder mit demselben Text gelten als ein Ort. Kopien gehen möglichst an verschiedene Orte.",
    grace: "Kopien eines Mitglieds ersetzen nach",
    graceHint: "Wie lange es abwesend sein darf, etwa 7d.",
    badGrace: "Geben Sie die Zeit als Dauer an, etwa 7d.",
  },
  found: { heading: "Eine Gruppe gründen", submit: "Gruppe gründen" },
  join: {
    heading: "Einer Gruppe beitreten",
    invitation: "Einladung",
    hint: "Sie erhalten sie vom Koordinator der Gruppe. Dieses Archiv fragt ihn nach den Mitgliedern und zeigt sie Ihnen zuerst.",
    next: "Weiter",
    title: (name) => `${name} beitreten`,
    members: "Mitglieder, die Sie freigeben",
    submit: "Beitreten",
  },
  invite: {
    heading: "Ein Archiv einladen",
    note: "Für wen",
    noteHint:
      "Optional. Jede Einladung gilt für ein Archiv. Es ist damit freigegeben und darf Ihre beschränkten Sammlungen aufbewahren.",
    submit: "Einladung erstellen",
    send: (expiry) =>
      html`Senden Sie diese Einladung vertraulich. Das andere Archiv fügt sie unter „Gruppen“ ein. Sie gilt einmal, bis ${expiry}, und wird nicht wieder angezeigt.`,
    open: "Offene Einladungen",
    ask: (name) => html`Nur der Koordinator, ${name}, kann Archive einladen.`,
  },
  settings: { heading: "Ihr Platz und Ihre Einstellungen", save: "Speichern" },
  leave: {
    heading: "Die Gruppe verlassen",
    hint: "Die Kopien, die dieses Archiv aufbewahrt, werden zuerst anderswo angelegt und geprüft. Sie können das auf dieser Seite verfolgen.",
    collections: "Ihre eigenen Sammlungen",
    choices: { Keep: "bleiben bei den anderen Archiven", Withdraw: "werden von dort zurückgenommen" },
    handOver: (name) => `werden an ${name} übergeben`,
    deleteCopies: "Danach die Kopien löschen, die dieses Archiv für andere aufbewahrt hat",
    submit: "Gruppe verlassen",
    stay: "In der Gruppe bleiben",
    removeHint:
      "Wenn Sie die Gruppe aus diesem Archiv entfernen, wird keine seiner Kopien ersetzt. Alle Dateien bleiben.",
    remove: "Gruppe entfernen",
  },
  problems: {
    subject: (name) => `Gruppe ${name}`,
    open: "Seite der Gruppe öffnen",
    notJoined: "kein Mitglied",
    decision: "braucht Ihre Entscheidung",
    space: "Platz fehlt",
    approval: "Freigabe fehlt",
    ownerless: (names) =>
      html`Diese Sammlungen haben keinen Eigentümer, der Inhalte sperren oder Regeln ändern könnte: ${names}.`,
    unfollowed: (names) => html`Sperren und Regeln des neuen Eigentümers gelten hier noch nicht: ${names}.`,
    ofOwner: (owner) => `Sammlungen von ${owner}`,
    noSubstitute: "kein Ersatz",
    unrepairable: (collection, owner) =>
      `${owner}, der Eigentümer von ${collection}, ist verloren, und es gibt keinen Ersatz mehr. Eine weitere verlorene Kopie würde nicht ersetzt.`,
    tooFew: "zu wenige Kopien",
    orphaned: (collection, owner, some, wanted) =>
      `${owner}, der Eigentümer von ${collection}, ist verloren. Die anderen Mitglieder melden ${number(some)} von ${number(wanted)} Kopien.`,
  },
};
