import { FORMATS } from "../../web/ui/formats.ts";
import { html } from "../../web/ui/html.ts";
import type { en } from "./texts.en.ts";

const { count, number } = FORMATS.de;

export const de: typeof en = {
  card: {
    title: "Status",
    text: "Partnerarchive, Kopien, Sicherungen und Zertifikate",
  },
  title: "Status",
  heading: "Status dieses Archivs",
  attention: "Handlungsbedarf",
  technical: "Technische Einzelheiten: Verbindungen, Übertragungen, Speicher und Zertifikate",
  sameCause: (more) => `${more} weitere mit derselben Ursache`,
  allWell: "Es besteht kein Handlungsbedarf.",
  severities: { error: "Fehler", warning: "Warnung" },
  areas: {
    storage: "Speicher",
    collections: "Sammlungen",
    search: "Suche",
    collecting: "Crawls und Quellen",
    federation: "Partnerarchive und Kopien",
    backups: "Sicherungen",
    replicas: "Lesereplikate",
    configuration: "Konfiguration",
    monitoring: "Überwachung",
  },
  unchecked: { name: (source) => `Prüfung von ${source}`, state: "Fehlgeschlagen, daher können hier Probleme fehlen" },
  nextStep: "Nächster Schritt:",
  more: (items) => `und ${number(items)} weitere`,
  howToChange: "So ändern Sie das",
  inKubernetes:
    "Diese Einstellungen verwaltet Kubernetes, daher sind sie hier nur lesbar. Ersetzen Sie die Platzhalter in Großbuchstaben.",
  inFile: "Ergänzen Sie dies in der Konfigurationsdatei.",
  node: {
    heading: "Knoten und Speicher",
    version: (version) => `Version ${version}`,
    id: (id) => html`Knoten-ID ${id}`,
    phases: {
      Starting: "Startet",
      Serving: "In Betrieb",
      Draining: "Wird beendet",
      Degraded: "Nur Lesen möglich",
    },
    nearlyFull: "Das Volume ist fast voll",
    bucket: "Speicher-Bucket",
    available: "Verfügbar",
    unavailable: "Nicht verfügbar",
    unchecked: "Noch nicht geprüft",
  },
  replay: {
    heading: "Archivierte Seiten",
    readers: "Zugriff von anderen Rechnern",
    modes: {
      SiteHosts: {
        state: "Eigene Hosts",
        reason: "Jede archivierte Website läuft auf einem eigenen Host, in allen Sammlungen.",
      },
      ReplayHost: {
        state: "Wiedergabe-Host",
        reason:
          "Seiten öffentlicher Sammlungen laufen auf dem Wiedergabe-Host. Andere Sammlungen werden mit umgeschriebenen URLs angezeigt.",
        nextStep:
          "Eigene Hosts gelten für alle Sammlungen und trennen die Websites voneinander. Sie benötigen eine zweite registrierte Domain mit Wildcard-DNS und Wildcard-Zertifikat.",
      },
      Rewriting: {
        state: "Umgeschriebene URLs",
        reason: "Viele Webanwendungen funktionieren in diesem Modus nicht.",
        nextStep:
          "Richten Sie einen Wiedergabe-Host ein. Er benötigt einen weiteren Hostnamen in der Domain des Archivs, mit Zertifikat.",
      },
    },
  },
  peers: {
    heading: "Partnerarchive",
    empty: "Dieses Archiv hat keine Partnerarchive.",
    noAddress: "Adresse: keine",
    states: {
      alive: "Verbunden",
      suspect: "Antwortet nicht",
      dead: "Nicht erreichbar",
      unknown: "Noch nicht verbunden",
    },
    routes: {
      direct: "Weg: direkt",
      tunnel: "Weg: Tunnel",
      reverse: "Weg: Gegenrichtung",
      relay: "Weg: Relay",
    },
    failed: "Verbindung fehlgeschlagen",
    suspended: "Ausgesetzt",
    blocked: "Gesperrt",
    identified: "Erkannt, noch nicht vertrauenswürdig",
    identifiedStep:
      "Lassen Sie sich die Knoten-ID von den Betreibern bestätigen und fügen Sie das Archiv dann mit dieser ID hinzu.",
    pending: "Wartet auf Freigabe",
    pendingStep:
      "Lassen Sie sich die Knoten-ID von den Betreibern bestätigen. Geben Sie das Archiv dann frei oder sperren Sie es.",
    lostStep:
      "Es gilt in Ihrer Gruppe als verloren. Prüfen Sie die Verbindung und fragen Sie dort nach. Kehrt es nicht zurück, kann der Koordinator es entfernen.",
    givenUpStep: "Sie haben zugestimmt, es zu entfernen. Bitten Sie den Koordinator der Gruppe darum.",
    banned: "Downloads ausgesetzt",
    bannedStep: (until) =>
      html`Bitten Sie die Betreiber, ihren Speicher zu prüfen. Downloads werden am ${until} fortgesetzt.`,
    steps: {
      DialFailed: "Prüfen Sie die Adresse und die Firewalls zwischen beiden Archiven.",
      TLSFailed: "Fragen Sie die Betreiber, ob ein Proxy die TLS-Verbindung beendet oder verändert.",
      IdentityMismatch:
        "Unter dieser Adresse antwortet ein anderes Archiv. Fragen Sie die Betreiber nach der richtigen Adresse und Knoten-ID.",
      PinMismatch:
        "Das Zertifikat passt nicht zum hinterlegten Schlüssel. Lassen Sie sich den neuen Schlüssel von den Betreibern bestätigen.",
      AddressForbidden: "Wenn die Adresse stimmt, erlauben Sie ihr Netz in der Konfiguration.",
      ProtocolTooOld: "Bitten Sie die Betreiber um ein Update.",
      ProtocolTooNew: "Aktualisieren Sie dieses Archiv.",
      NotAdmitted: "Senden Sie den Betreibern die Knoten-ID dieses Archivs und bitten Sie um Freigabe.",
    },
  },
  copies: {
    heading: "Richtlinien und Kopien",
    empty: "Keine Richtlinie kopiert Dateien von Partnerarchiven.",
    policy: (name) => `Richtlinie ${name}`,
    target: (policy, collection, peer) => `Richtlinie ${policy}: ${collection} von ${peer}`,
    transfer: (policy, collection) => `Richtlinie ${policy}: ${collection}`,
    copyAtPeer: (collection, peer) => `Kopie von ${collection} bei ${peer}`,
    restricted: "Durch Beschränkungen angehalten",
    restrictedReason:
      "Das Partnerarchiv beschränkt diese Sammlung. Eine Richtlinie kann seine Regeln nicht anwenden und kopiert daher nichts.",
    restrictedStep: "Bitten Sie die Betreiber, dieses Archiv als Verwahrer der Sammlung zu benennen.",
    convertStep:
      "Ein Spiegel wendet die Regeln des Partnerarchivs an und übernimmt die Dateien, ohne sie neu zu kopieren.",
    stoppedPeerReason:
      "Die Beschränkungen dieser Sammlung hindern das Partnerarchiv am Kopieren. Neue Dateien erhalten dort keine Kopie.",
    stoppedPeerStep:
      "Hat das Partnerarchiv einen Spiegel, lassen Sie es wieder zu, zum Beispiel mit archive-node collection admit. Andernfalls benennen Sie es in den Einstellungen der Sammlung als Verwahrer und bitten Sie die Betreiber, ihre Richtlinie in einen Spiegel umzuwandeln. Dabei wird keine Datei neu kopiert. Oder bitten Sie sie, die Sammlung nicht mehr zu kopieren.",
    idle: "Nichts zu kopieren",
    idleReason: "Kein von der Richtlinie erfasstes Partnerarchiv hat bisher eine passende Sammlung angeboten.",
    mirrored: "Durch einen Spiegel ersetzt",
    mirroredReason: (names) =>
      `Richtlinien kopieren nicht in Spiegel. Entfernen Sie diese aus der Richtlinie: ${names}.`,
    paused: "Angehalten",
    peerBlocked: (peer) => `Das Partnerarchiv ${peer} ist gesperrt.`,
    peerSuspended: (peer) => `Das Partnerarchiv ${peer} ist ausgesetzt.`,
    unknownCollection: "Unbekannte Sammlung",
    unknownCollectionReason: (names) =>
      `Die Richtlinie nennt Sammlungen, die es in diesem Archiv nicht gibt: ${names}.`,
    unknownCollectionStep:
      "Korrigieren Sie den Namen in der Richtlinie oder legen Sie die Sammlung in diesem Archiv an.",
    progress: (held, wanted) => `${number(held)} von ${count(wanted, "Datei", "Dateien")} kopiert`,
    remaining: (size) => `noch ${size}`,
    dryRun: "Probelauf",
    wouldCopy: (files, size) => `Würde ${count(files, "Datei", "Dateien")} (${size}) kopieren`,
    dryRunIncomplete: "Die Dateiliste eines Partnerarchivs ließ sich nicht lesen.",
    states: {
      Pending: "Ausstehend",
      Synced: "Aktuell",
      Syncing: "Wird kopiert",
      Incomplete: "Unvollständig",
      Failed: "Fehlgeschlagen",
    },
    reasons: {
      queued: "Dateien stehen in der Warteschlange.",
      transferring: "Dateien werden heruntergeladen.",
      verifying: "Heruntergeladene Dateien werden geprüft.",
      "holder-offline": "Das Partnerarchiv antwortet nicht.",
      "no-holder": "Das Partnerarchiv besitzt eine Datei nicht mehr.",
      refused: "Das Partnerarchiv verweigert den Zugriff.",
      banned: "Das Partnerarchiv hat zweimal falsche Daten gesendet, daher sind Downloads für einen Tag ausgesetzt.",
      "too-large": "Eine Datei überschreitet die Größengrenze der Richtlinie oder dieses Knotens.",
      "disk-reserve": "Es ist nicht genug Speicherplatz frei.",
      "collection-quota": "Das Kontingent der Sammlung ist erreicht.",
      "access-wider":
        "Die lokale Sammlung ist weiter zugänglich als die des Partnerarchivs, oder die Datei ist in einer anderen Sammlung beschränkt oder zurückgezogen.",
      corrupt: "Eine heruntergeladene Datei passt nicht zu ihrem Hash.",
      disputed: "Partnerarchive nennen verschiedene Größen für eine Datei, und keines hat eine gültige Kopie gesendet.",
      quota: "Das Tageskontingent ist aufgebraucht. Um Mitternacht (UTC) geht es weiter.",
      "not-an-archive": "Eine Datei ist keine WARC- oder ARC-Datei.",
      unsound: "Eine Datei enthält beschädigte Einträge, und die Richtlinie akzeptiert nur intakte Dateien.",
      "bad-schedule": "Der Zeitplan der Richtlinie ist ungültig oder trifft nie zu.",
      "window-closed": "Das Kopieren geht im nächsten Zeitfenster weiter.",
      "placed-elsewhere": "Andere Archive besitzen genug Kopien oder sind dafür vorgesehen.",
      "standing-by": "Andere Archive sollen zuerst kopieren. Andernfalls übernimmt dieses Archiv.",
      "not-selected": "Eine Datei liegt außerhalb der Websites oder des Zeitraums des Spiegels.",
      unsigned: "Der Datensatz des Eigentümers nennt eine Datei nicht.",
      "no-record": "Der Spiegel wartet auf den aktuellen Datensatz des Eigentümers.",
      deadline: "Der Lauf hat sein Zeitlimit erreicht. Der nächste Lauf setzt ihn fort.",
      failed: "Das Herunterladen oder Speichern einer Datei ist fehlgeschlagen.",
    },
    steps: {
      "holder-offline": "Prüfen Sie die Verbindung zum Partnerarchiv. Das Kopieren geht automatisch weiter.",
      "no-holder": "Fragen Sie die Betreiber, ob sie die Datei zurückgezogen haben.",
      refused:
        "Bitten Sie die Betreiber, diesem Archiv zu vertrauen und die Sammlung freizugeben. Eine beschränkte Sammlung braucht einen Spiegel und einen Verwahrer. Dateien mit zurückgezogenen Seiten werden nie gesendet.",
      "too-large": "Erhöhen Sie die Grenze, wenn Sie diese Datei benötigen.",
      "disk-reserve": "Vergrößern Sie das Volume oder geben Sie Speicherplatz frei.",
      "collection-quota": "Erhöhen Sie das Kontingent der Sammlung oder des Spiegels, oder den Platz für seine Gruppe.",
      "access-wider": "Beschränken Sie den Zugriff auf die lokale Sammlung oder nehmen Sie sie aus der Richtlinie aus.",
      corrupt: "Bitten Sie die Betreiber, ihren Speicher zu prüfen.",
      disputed: "Bitten Sie die Betreiber dieser Archive, die Datei zu prüfen.",
      "bad-schedule": "Korrigieren Sie den Zeitplan.",
      failed: "Die Ursache steht im Log dieses Archivs.",
    },
  },
  damaged: {
    heading: "Fehlende und beschädigte Dateien",
    empty:
      "Es wurden keine fehlenden oder beschädigten Dateien gefunden. Gespeicherte Dateien werden im Hintergrund geprüft.",
    state: "Beschädigt",
    missing: "Fehlt",
    either: "Fehlend oder beschädigt",
    missingReason:
      "Die gespeicherte Datei fehlt, und weder ein Partnerarchiv noch ein Bucket hat bisher eine Kopie geliefert.",
    reason:
      "Die gespeicherte Datei passt nicht zu ihrem Hash, und weder ein Partnerarchiv noch ein Bucket hat bisher eine intakte Kopie geliefert.",
    step: "Laden Sie eine intakte Kopie hoch oder stellen Sie die Datei aus einer Sicherung wieder her. Die Reparatur wird mindestens stündlich erneut versucht.",
    moreStep: html`Die Datei <code>damaged-files.txt</code> im Datenordner nennt alle.`,
  },
  backup: {
    heading: "Sicherungen",
    empty: "Es sind keine Sicherungen eingerichtet.",
    name: "Letzte Sicherung",
    none: "Noch keine",
    results: {
      Succeeded: "Erfolgreich",
      Failed: "Fehlgeschlagen",
    },
    running: "Begonnen",
    begun: (time) => html`Begonnen am ${time}`,
    lastSuccess: (time) => html`Zuletzt erfolgreich: ${time}`,
    step: "Beheben Sie die Ursache und starten Sie dann eine Sicherung.",
    drill: {
      name: "Wiederherstellungstest",
      untested: "Sicherung nicht getestet",
      shown: (time, backup) => html`Zuletzt bestanden am ${time}, mit der Sicherung vom ${backup}`,
      sample: (sampled, files, size) => `Geprüfte Dateien: ${sampled} von ${files} (${size})`,
      replayed: (count) => `Wiedergegebene Aufnahmen: ${count}`,
      step: "Beheben Sie die Ursache und starten Sie dann einen Test.",
      start: "Wiederherstellung testen",
      running: "Ein Wiederherstellungstest läuft. Laden Sie die Seite neu, um das Ergebnis zu sehen.",
    },
    bucket: "Bucket für Sicherungen",
    unusable: "Nicht nutzbar",
    bucketStep: "Beheben Sie die Ursache. Der Bucket wird automatisch erneut geprüft.",
    uncontinued: "Nicht fortgeführt",
    files: (count) => `Dateien: ${count}`,
    uncontinuedReason:
      "Dem Archiv fehlen Dateien, Rücknahmen oder Sperren aus dieser Sicherung. Neue Sicherungen ersetzen sie nicht.",
    uncontinuedStep: "Stellen Sie sie im Archiv wieder her, oder ersetzen Sie sie, um ohne sie weiterzuarbeiten.",
  },
  certificates: {
    heading: "Zertifikate",
    tls: "TLS-Zertifikat",
    delegation: "Signaturschlüssel",
    valid: "Gültig",
    expiring: "Läuft bald ab",
    expired: "Abgelaufen",
    until: (date) => html`Gültig bis ${date}`,
    reason: "Es hat keine Erneuerung stattgefunden.",
    stepInKubernetes:
      "Prüfen Sie, ob der Operator läuft und die ArchiveNode nicht angehalten ist. Ein eigenes Zertifikat erneuern Sie in seinem Secret.",
    step: html`Die Ursache steht im Log. Wenn Sie ein eigenes Zertifikat verwenden, ersetzen Sie <code>keys/tls.crt</code> und <code>keys/tls.key</code> im Datenordner.`,
  },
  config: {
    name: (path) => `Einstellung ${path}`,
    unknown: "Unbekannt",
    ignored: "Diese Version kennt die Einstellung nicht, daher ist sie wirkungslos.",
    roleDisabled:
      "Sie soll diese Anmelderegel vielleicht einschränken. Bis zur Korrektur vergibt die Regel keine Rolle.",
    closed: (collections) =>
      `Sie kann eine falsch geschriebene Beschränkung sein. Bis zur Korrektur sind diese Sammlungen privat: ${collections}.`,
    step: "Korrigieren oder entfernen Sie sie in der Konfigurationsdatei.",
    stepInKubernetes: "Der Pod hat eine ältere Version als der Operator. Erhöhen oder entfernen Sie spec.version.",
  },
  invalid: {
    name: (kind, entry) => `Eintrag ${entry} in ${kind}`,
    state: "Ungültig",
    kept: "Es gilt sein letzter gültiger Wert, falls es einen gab, zusammen mit seinen Beschränkungen.",
    ignored: "Bis zur Korrektur ist er wirkungslos.",
    steps: {
      file: "Korrigieren Sie ihn in der Konfigurationsdatei.",
      operator:
        "Korrigieren Sie ihn in Kubernetes, oder erhöhen Sie spec.version, falls der Pod älter ist als der Operator.",
      peer: "Bitten Sie das Archiv, dem er gehört, um eine Korrektur.",
      group: "Korrigieren Sie die Einstellungen seiner Gruppe.",
      user: "Vielleicht hat ihn eine neuere Version gespeichert. Aktualisieren Sie diesen Knoten, oder legen Sie den Eintrag neu an.",
    },
  },
  unreviewed: {
    state: "Im Papierkorb",
    reason:
      "Die Datei wurde in einer anderen Version oder Sammlung zurückgezogen. Alle ihre Aufnahmen sind ausgeblendet. Sie wird aufbewahrt, bis Sie entscheiden.",
    step: "Betroffene Seiten zurückziehen und die Datei wiederherstellen, oder sie endgültig löschen",
  },
  misdated: {
    name: (url) => `Rücknahme von ${url}`,
    state: "Ungültiges Datum",
    reason:
      "Ein gespeichertes Datum ist unmöglich oder mehrdeutig. Sein ganzes Jahr ist ausgeblendet, bei unklarem Jahr jede Zeit.",
    step: "Seite mit dem richtigen Zeitraum zurückziehen, dann den alten Eintrag wiederherstellen",
  },
  tasks: {
    requests: "Rücknahmeanfragen",
    undecided: (requests) => `${number(requests)} offen`,
    requestsStep: "Anfragen annehmen oder ablehnen",
    crawl: (name) => `Crawl ${name}`,
    crawlFailed: "Keine Seite aufgenommen",
    crawlStep: "Bericht des Crawls ansehen",
    session: (name) => `Website-Anmeldung ${name}`,
    sessionUnusable: "Nicht mehr verwendbar",
    sessionStep: "Anmeldung erneut speichern oder löschen",
  },
};
