/** The help of the plugin's own commands. That of the others derives from their declarations. */

export const HELP = `kubectl archive COMMAND [-n NAMESPACE] [--context CONTEXT] [--kubeconfig FILE]

in the cluster:
  status [-A] [-l SELECTOR]          the objects of all kinds, problems first; -o json: as JSON;
                                     --fail-on-problems: exits with 1 for a problem, or what it cannot read
  map [--context CONTEXT]... [-A]    the archives of several clusters, who reaches whom, and where copies are;
                                     -o json|svg; --timeout DURATION: for each context, default: 10s;
                                     --fail-on-problems: exits with 1 if anything is cut, at risk or unknown
  why KIND/NAME [-o json]            why an object is not ready, down to the cause, and what to do
  why federationpeer/NAME            the same, with a test of each step of the connection
  why SHA256                         why a file was not copied
  crawl URL... [-c NAME] [--follow]  creates a Crawl; --follow: shows its progress until it ends;
                                     --archive NAME: where it runs, repeated for a campaign;
                                     --scope page|prefix|host|domain, default: page; --depth N;
                                     --linked-pages: also those one link outside the scope;
                                     --max-pages N; --browser; --session NAME; --publish; --schedule CRON;
                                     --time-zone NAME; --name NAME; --dry-run: only prints the Crawl;
                                     as for archive-node crawl: --title, --exclude, --ignore-robots, --step,
                                     --skip-controls, --read-only-post, --max-size, --max-time,
                                     --max-host-pages, --max-host-size, --delay, --per-host
  sync POLICY [--timeout DURATION]   runs a SyncPolicy now, and waits for the result; default: 5m
  import ARCHIVE pywb CLAIM[/DIR]    prints the ArchiveNode with the collections of a pywb installation
                                     from a claim of spec.allowInBrowser; options as for archive-node
  export ARCHIVE [--patch]           prints what was set in the browser or by invitation as manifests, without
                                     secrets; --patch: the changes of its ArchiveNode that they need;
                                     with --collection, --query or --rows: its captures instead
  identity create ARCHIVE FILE       creates the Secret with a new identity, and writes its recovery key to a new file
  identity export ARCHIVE FILE       writes its identity key to a new file, encrypted with a passphrase;
                                     --passphrase-file FILE: reads it there instead of asking
  identity import ARCHIVE FILE       creates the Secret from which a new ArchiveNode takes this identity
  promote ARCHIVE [POD]              makes a read replica the primary, after stating what could be lost;
                                     --dry-run: only states it; --yes: accepts a loss without asking
  rebuild ARCHIVE [--yes]            stops it, rebuilds the indexes on all its volumes, and starts it again;
                                     run it again to continue; --cancel: gives up, and starts the archive;
                                     --adopt COLLECTION: takes files that are in no collection;
                                     --accept ID: accepts the damage to the journal that it has shown
  logs ARCHIVE [-f]                  logs of all pods of an archive
  report [ARCHIVE | -A] [-o FILE]    writes a support bundle without secrets or addresses; default: of the namespace

in an archive, all commands of archive-node, with ARCHIVE after their first word:
  status ARCHIVE                     its problems, size and peers
  upload ARCHIVE FILE... [-c NAME]   stores WARC, ARC and WACZ files; -c: the collection, default: the first one
  search ARCHIVE QUERY               searches the text of its pages
  withdraw-page ARCHIVE URL          hides the captures of a page
  token ARCHIVE create NAME          creates a token for a person or a program
  invite ARCHIVE                     prints an invitation for another archive; also invitations and revoke
  mirror ARCHIVE [COMMAND...]        lists or manages its mirrors; likewise source, campaign and copy
  group ARCHIVE [COMMAND...]         lists its groups; show GROUP: members and copies; invite GROUP: an invitation
  copies ARCHIVE [COLLECTION]        how many verified copies its files have, and where
  backup ARCHIVE                     makes a backup now; backups lists them, backup drill tests one

These use the token in --token-file FILE, ARCHIVE_TOKEN or ARCHIVE_TOKEN_FILE, or else the Secret ARCHIVE-access.

kubectl archive help --all       lists all commands of an archive.
kubectl archive COMMAND --help   shows the options of one.
kubectl archive completion       prints the program kubectl_complete-archive, for a folder on your PATH.
kubectl archive --version        prints the version.
`;
