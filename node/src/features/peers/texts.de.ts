import { html } from "../../web/ui/html.ts";
import type { en } from "./texts.en.ts";

export const de: typeof en = {
  card: { title: "Partnerarchive", text: "Andere Archive verbinden, freigeben und sperren" },
  title: "Partnerarchive",
  allPeers: "Alle Partnerarchive",
  invitations: "Ein Archiv einladen oder eine Einladung annehmen",
  own: {
    heading: "Dieses Archiv",
    introduction:
      "Senden Sie Adresse und Knoten-ID an die Administration des anderen Archivs. Beide Seiten müssen einander vertrauen.",
    id: "Knoten-ID",
    address: "Adresse",
    tunnelAddress: "Webadresse für Partnerarchive, die die erste Adresse nicht erreichen",
    loopback: html`Nur dieser Rechner erreicht diese Adresse. Starten Sie das Archiv mit <code>--public-url</code> oder mit <code>--listen</code> und <code>--advertise</code>, um sie zu ändern.`,
    name: "Name dieses Archivs",
    nameHint: "Partnerarchive zeigen diesen Namen auch ihrem Publikum, sofern sie keinen anderen wählen.",
    saveName: "Name speichern",
    region: "Region dieses Archivs",
    noRegion: "nicht festgelegt",
    saveRegion: "Region speichern",
  },
  waiting: "Entdeckte Archive",
  applies: (name) => html`<b><bdi>${name}</bdi></b> möchte Partner dieses Archivs werden.`,
  approvedElsewhere: "Zulassen kann es nur, wer die festgelegten Partner verwaltet.",
  waitingHint:
    "Lassen Sie sich die Knoten-ID bestätigen, bevor Sie ein Archiv freigeben. Es kann dann Sammlungen lesen, die Partnerarchiven offenstehen.",
  configured: "Partner dieses Archivs",
  add: {
    heading: "Partnerarchiv hinzufügen",
    addressHint: "Zum Beispiel https://archive.example.org:8443",
    idHint:
      "Optional. Ohne Angabe wird das Archiv unter dieser Adresse nach seiner Knoten-ID gefragt, die Sie dann bestätigen.",
    submit: "Hinzufügen",
    forbidden:
      "Das Plattform-Team erlaubt nicht, hier Partnerarchive hinzuzufügen. Sie können Archive sperren und benennen.",
  },
  confirm: {
    heading: "Knoten-ID bestätigen",
    found: (address) => html`Das Archiv unter ${address} hat diese Knoten-ID:`,
    compare:
      "Vergleichen Sie sie mit der ID, die Ihnen dessen Administration gesendet hat. Ein Partnerarchiv kann Sammlungen lesen, die Partnerarchiven offenstehen.",
    submit: "Diesem Archiv vertrauen",
    cancel: "Abbrechen",
  },
  blockOther: "Ein Archiv anhand seiner Knoten-ID sperren",
  fields: {
    name: "Name",
    address: "Adresse",
    addresses: "Adressen, eine pro Zeile",
    nodeId: "Knoten-ID",
    region: "Region",
    weight: "Gewicht",
    roles: "Rollen",
    index: "Index: beantwortet Suchanfragen für andere Archive",
    suspend: "Ausgesetzt: vertrauenswürdig, wird aber nicht kontaktiert",
  },
  hints: {
    name: "Wird in diesem Archiv angezeigt, auch dem Publikum. Ohne Angabe gilt der Name, den das Partnerarchiv nennt.",
    region: "Kopien werden auf Regionen verteilt.",
    weight: "Anteil an der Arbeit im Vergleich zu anderen Partnerarchiven, 0 bis 1000. Standard: 100.",
    index:
      "Archive, deren Seiten es hat, werden dann meist nicht gefragt. Für deren Treffer verlassen Sie sich also auf dieses Partnerarchiv. Kopieren und gemeinsame Crawls bleiben unverändert.",
  },
  roles: {
    index: "Index für andere Archive",
    omitted: {
      crawl: "keine gemeinsamen Crawls",
      search: "erhält keine Suchanfragen",
      store: "von Richtlinien für alle Partnerarchive ausgenommen",
    },
  },
  actions: { approve: "Freigeben", block: "Sperren", unblock: "Entsperren", remove: "Entfernen", save: "Speichern" },
  actionOn: (action, name) => `${action}: ${name}`,

  saved: "Gespeichert.",
  owners: {
    file: html`Der Eintrag steht in der Konfigurationsdatei und lässt sich nur dort ändern.`,
    documents: html`Der Eintrag steht im Vertrauens- und im Föderationsdokument und lässt sich nur dort ändern.`,
    kubernetes: (command) =>
      html`Der Eintrag wird in Kubernetes verwaltet und lässt sich nur dort ändern: <code>${command}</code>`,
  },
  ofGroup: "Mitglied einer Gruppe",
  readOnly: "nur lesbar",
  errors: {
    invalid: (field) => `Prüfen Sie das Feld „${field}“:`,
    unidentified: "Unter dieser Adresse ließ sich kein Archiv erkennen:",
    DOCUMENTS_MANAGED: "Dies wird an anderer Stelle verwaltet und lässt sich hier nicht ändern.",
    OWN_NODE_ID: "Das ist die Knoten-ID dieses Archivs. Verwenden Sie die des anderen.",
    PEER_UNKNOWN: "Dieses Partnerarchiv ist hier nicht bekannt.",
    PEER_AMBIGUOUS: "Mehrere Partnerarchive passen. Verwenden Sie die Knoten-ID.",
    ENDPOINT_UNKNOWN: "Von diesem Archiv ist keine Adresse bekannt. Fügen Sie es mit seiner Adresse hinzu.",
    PEER_BLOCKED: "Dieses Archiv ist gesperrt. Entsperren Sie es zuerst.",
    POLICY_UNKNOWN: "Diese Richtlinie gibt es nicht.",
    POLICY_EXISTS: "Eine andere Richtlinie trägt diesen Namen. Wählen Sie einen anderen.",
  },
};
