import { html } from "../../web/ui/html.ts";
import type { en } from "./texts.en.ts";

export const de: typeof en = {
  citeTitle: "Diese Aufnahme zitieren",
  citedTitle: "Zitierte Aufnahme",
  requested: "Angefragte Aufnahme",
  verified: "Geprüft: Diese Kopie wurde soeben gelesen, und ihr Inhalt stimmt mit der Prüfsumme im Zitierlink überein.",
  address: "Adresse",
  captured: "Aufgenommen",
  digest: "Prüfsumme",
  size: "Größe",
  truncated: (size) => `${size}, nur teilweise erfasst`,
  status: "HTTP-Status",
  collection: "Sammlung",
  owner: "Sammlung von",
  heldBy: "Bestand",
  here: "Dieses Archiv",
  open: "Aufnahme öffnen",
  openOther: "Diese andere Aufnahme öffnen",
  notShown:
    "Sie kann hier nicht angezeigt werden, weil eine andere Aufnahme dieser Adresse Vorrang hat. Öffnen Sie den Zitierlink in dem Archiv, das diese Kopie besitzt.",
  passedOver:
    "Sie kann nicht angezeigt werden, weil eine andere Aufnahme dieser Adresse aus derselben Sekunde Vorrang hat.",
  restricted: "Diese Aufnahme ist nicht öffentlich. Der Link funktioniert nur für Personen, die Zugang zu ihr haben.",
  maybeRestricted:
    "Sie sind angemeldet. Das Archiv, das diese Aufnahme besitzt, zeigt sie möglicherweise nicht öffentlich.",
  link: "Dauerhafter Link",
  linkHint: (form) =>
    html`Der Link enthält die Adresse, die Zeit und die Prüfsumme des Inhalts. Jedes Archiv der Föderation, das eine Kopie hat, kann ihn <a href="${form}">öffnen und prüfen</a>, auch wenn es dieses Archiv nicht mehr gibt. Bilder und andere eingebettete Dateien umfasst die Prüfsumme nicht.`,
  download: (format) => `${format} herunterladen`,
  problems: {
    absent: {
      title: "Die zitierte Aufnahme wurde nicht gefunden",
      text: "Weder hier noch bei den Partnerarchiven, die geantwortet haben, ist eine Aufnahme mit dieser Adresse und Zeit für Sie verfügbar.",
    },
    different: {
      title: "Der Inhalt weicht vom Zitat ab",
      text: "Es gibt eine Aufnahme mit dieser Adresse und Zeit, aber ihr Inhalt passt nicht zur Prüfsumme. Sie ist nicht die zitierte Aufnahme.",
    },
    unreadable: {
      title: "Die Aufnahme konnte nicht geprüft werden",
      text: "Eine Kopie ließ sich nicht vollständig lesen: Sie ist beschädigt, nicht erreichbar oder größer als 1 GiB. Versuchen Sie es später erneut.",
    },
    unconfirmed: {
      title: "Das Zitat ist nicht bestätigt",
      text: "Nur ein Gruppenmitglied, das dieses Archiv nicht bestätigt hat, besitzt eine Kopie. Ihr Inhalt passt zur Prüfsumme, aber Adresse und Zeit sind nur Angaben dieses Mitglieds.",
    },
    redirect: {
      title: "Eine Weiterleitung kann nicht zitiert werden",
      text: "Diese Aufnahme führt nur zu einer anderen Adresse. Öffnen Sie sie, und zitieren Sie die Seite, zu der sie führt.",
    },
    notCitable: {
      title: "Diese Aufnahme kann nicht zitiert werden",
      text: "Weder in diesem Archiv noch bei einem vertrauenswürdigen Partner ist eine Aufnahme mit dieser Adresse und Zeit für Sie verfügbar. Zitieren Sie Seiten anderer Archive direkt dort.",
    },
  },
  instead: "Stattdessen gefunden",
  others: {
    otherContent: "Gleiche Zeit, anderer Inhalt",
    sameContent: "Gleicher Inhalt, zu einer anderen Zeit aufgenommen",
    otherTimeAndContent: "Andere Zeit, anderer Inhalt",
    otherTime: "Andere Zeit",
    unconfirmed: "Gleicher Inhalt, bei einem nicht bestätigten Mitglied",
    redirect: "Eine Weiterleitung",
  },
  unasked: (peers) => `Nicht gefragt, weil es zu viele sind: ${peers}.`,
  searched: (peers) => `Partnerarchive, die geantwortet haben: ${peers}.`,
  elsewhere:
    "Falls der Zugang zur Aufnahme beschränkt ist, melden Sie sich an. Sie können den Link auch in einem anderen Archiv der Föderation einfügen.",
  allCaptures: "Alle Aufnahmen dieser Adresse",
  pasteTitle: "Zitierlink öffnen",
  pasteText:
    "Fügen Sie den Zitierlink eines beliebigen Archivs der Föderation ein. Dieses Archiv sucht in seinen Sammlungen und bei seinen Partnern nach einer Kopie und prüft den Inhalt.",
  pasteLabel: "Link oder ganze Quellenangabe",
  pasteButton: "Suchen und prüfen",
  pasteHint:
    "Das Archiv im Link muss nicht mehr bestehen. Um eine Seite zu zitieren, öffnen Sie sie und wählen Sie in ihrer Leiste „Zitieren“.",
  invalid:
    "Das ist kein vollständiger Zitierlink. Er muss „/_cite?“, eine Adresse, eine Zeit und eine Prüfsumme aus 64 Zeichen enthalten.",
  medium: "Archivierte Webseite",
  monthAndDay: (month, day) => `${day}. ${month}`,
  quoted: (title) => html`„<bdi>${title.replaceAll("„", "‚").replaceAll("“", "‘").replaceAll('"', "'")}</bdi>“.`,
  dayAndYear: (day, year) => `${day} ${year}`,
  and: " und ",
  declared: (authors, date) =>
    html`Die Seite nennt ${authors && html`${authors} als Urheber`}${authors && date && " und "}${date && `${date} als Datum`}. Das Archiv hat das nicht geprüft.`,
  archivedAt: (date, clock) => `Archiviert am ${date}, ${clock} UTC, unter`,
  note: (url, time, digest) => `Aufnahme von ${url} vom ${time}, ${digest}`,
};
