import type { en } from "./check-texts.en.ts";

export const de: typeof en = {
  heading: "Verbindungstest",
  hint: "Prüft jeden Schritt der Verbindung und zeigt, welcher fehlschlägt. Das dauert bis zu einer halben Minute.",
  start: "Verbindung testen",
  again: "Erneut testen",
  connected: (route) => `Die Verbindung funktioniert. Weg: ${route}.`,
  notConnected: "Die Verbindung funktioniert nicht.",
  routes: { direct: "Direkt", tunnel: "Tunnel", reverse: "Gegenrichtung", relay: "Relais" },
  allRoutes: "Alle Wege",
  results: { ok: "OK", warning: "Warnung", failed: "Fehlgeschlagen" },
  steps: {
    resolve: "Namensauflösung",
    proxy: "Proxy",
    tcp: "TCP",
    tls: "TLS",
    tunnel: "Tunnel",
    reverse: "Verbindung in Gegenrichtung",
    relay: "Relais",
    identity: "Identität",
    trust: "Vertrauen",
    clock: "Uhrzeit",
    incoming: "Anfragen des Partnerarchivs",
  },
  sides: {
    here: "auf der Seite dieses Archivs",
    peer: "auf der Seite des Partnerarchivs",
    relay: "beim Relais",
    unknown: "auf einer der beiden Seiten",
  },
  remedies: {
    "name-unknown":
      "Korrigieren Sie den Hostnamen. Löst in diesem Netz nur ein Proxy externe Namen auf, setzen Sie HTTPS_PROXY.",
    "resolver-silent":
      "Prüfen Sie den DNS-Server dieses Rechners. Verlangt dieses Netz einen Proxy, setzen Sie HTTPS_PROXY.",
    "address-forbidden":
      "Das Partnerarchiv nennt eine interne Adresse oder einen unüblichen Port. Tragen Sie die Adresse in seinen Eintrag ein, oder erlauben Sie sein Netz mit --allow-net.",
    "proxy-unreachable":
      "Prüfen Sie Adresse und Zertifikat des Proxys, oder nennen Sie den Host des Partnerarchivs in NO_PROXY.",
    "proxy-credentials": "Korrigieren Sie Benutzername und Passwort für den Proxy.",
    "proxy-rules":
      "Lassen Sie diesen Host und Port im Proxy freigeben, oder verwenden Sie die Webadresse des Partnerarchivs mit Port 443.",
    "proxy-upstream":
      "Prüfen Sie die Adresse, und fragen Sie beim Partnerarchiv nach, ob es läuft und sein Port offen ist.",
    "port-closed":
      "Prüfen Sie den Port, und fragen Sie beim Partnerarchiv nach, ob es läuft und dort Verbindungen annimmt.",
    "no-network":
      "Prüfen Sie Routen und Firewall dieses Rechners. Verlangt dieses Netz einen Proxy, setzen Sie HTTPS_PROXY.",
    "no-response":
      "Prüfen Sie die Adresse sowie Firewalls und NetworkPolicies beider Seiten. Verlangt dieses Netz einen Proxy, setzen Sie HTTPS_PROXY. Ein Partnerarchiv ohne eingehenden Port muss sich selbst mit diesem Archiv oder einem Relais verbinden.",
    "tls-failed":
      "Verwenden Sie den Föderationsport des Partnerarchivs oder seine https-Webadresse. Dieser Port bietet kein nutzbares TLS.",
    "tunnel-absent":
      "Prüfen Sie die Webadresse und ihren Pfad. Das Partnerarchiv braucht eine Version mit Tunneln und einen Proxy, der WebSockets weiterleitet.",
    "tunnel-blocked":
      "Bitten Sie das Partnerarchiv, im Load Balancer WebSockets (Upgrade und Connection) weiterzuleiten.",
    "tunnel-unavailable":
      "Der Load Balancer erreicht das Archiv nicht. Fragen Sie beim Partnerarchiv nach, ob es läuft.",
    "reverse-absent":
      "Ein Partnerarchiv ohne eingehenden Port muss die Verbindung selbst aufbauen. Bitten Sie es, dieses Archiv hinzuzufügen und denselben Test auszuführen.",
    "reverse-failed":
      "Das Partnerarchiv hält eine Verbindung, öffnet aber keine weitere. Bitten Sie es, denselben Test auszuführen.",
    "relay-absent":
      "Hat keines der Archive einen eingehenden Port, bitten Sie ein gemeinsames Partnerarchiv, als Relais zu dienen.",
    "relay-down":
      "Testen Sie die Verbindung zum Relais. Ein Partnerarchiv ohne eingehenden Port ist womöglich nur darüber erreichbar.",
    "relay-unused":
      "Fragen Sie das Partnerarchiv, ob es läuft, und bitten Sie es, seine Verbindung zum Relais zu testen. Beide müssen einander vertrauen.",
    "relay-failed": "Versuchen Sie es erneut. Bleibt der Fehler, lassen Sie Limits und Log des Relais prüfen.",
    "not-an-archive": "Prüfen Sie die Adresse und ihren Pfad: Was dort antwortet, schließt den Handshake nicht ab.",
    "tls-intercepted":
      "Ein Load Balancer oder Proxy beendet TLS. Verwenden Sie die Webadresse des Partnerarchivs, oder bitten Sie es, TLS durchzureichen.",
    "other-archive":
      "Dort antwortet ein anderes Archiv. Lassen Sie sich die Knoten-ID bestätigen, und korrigieren Sie diese oder die Adresse.",
    "own-address": "Die Adresse führt zu diesem Archiv. Verwenden Sie die des Partnerarchivs.",
    "pin-mismatch":
      "Lassen Sie sich den neuen Zertifikatsschlüssel vom Partnerarchiv bestätigen, und aktualisieren Sie die Pins.",
    version: "Aktualisieren Sie das ältere der beiden Archive.",
    "certificate-refused":
      "Bitten Sie um ein Zertifikat einer Zertifizierungsstelle, der dieses Archiv vertraut, oder vertrauen Sie der des Partnerarchivs.",
    "not-approved-here":
      "Lassen Sie sich die Knoten-ID bestätigen, und fügen Sie das Partnerarchiv hinzu oder lassen Sie es zu.",
    "blocked-here": "Entsperren Sie das Partnerarchiv, sofern es diese Identität nicht widerrufen hat.",
    "suspended-here": "Beenden Sie die Aussetzung im Eintrag des Partnerarchivs.",
    "conditions-here": "Ändern Sie die Vertrauensbedingungen im Eintrag des Partnerarchivs.",
    "not-approved-there": "Senden Sie dem Partnerarchiv die Knoten-ID dieses Archivs, und bitten Sie um Zulassung.",
    "refused-there": "Bitten Sie das Partnerarchiv, dieses Archiv hinzuzufügen oder zu entsperren.",
    "rate-limited": "Versuchen Sie es später erneut.",
    "clock-off":
      "Synchronisieren Sie die Uhr mit NTP. Weichen die Uhren um mehr als zwei Tage ab, können sich Archive nicht verbinden.",
    "not-reachable":
      "Das Partnerarchiv kann dieses Archiv weder durchsuchen noch kopieren. Korrigieren Sie --public-url oder --advertise, oder öffnen Sie den Port.",
  },
};
