// The two scripts of a kit: one makes the secrets on the target, the other hands them to a server. No secret is ever an argument of a
// program or an exported variable: it goes from file to file, through what is built into the shell.

import { isIP } from 'node:net';
import {
  GENERATED_FILE_NOTICE,
  provisionedServersOfKind,
  type DeploymentLayout,
  type ProvisionedServer,
} from './layout.ts';
import { provisionedMongoUsers } from './mongod-conf.ts';

/** The rules of Marsad are those of docs/connecting.md, and those of Sentinel are from the manual of Redis. */
export const KIT_REDIS_USERS = {
  app: '~* &* +@all -@dangerous +info',
  marsad: '~* &* +@all -acl +acl|list +acl|whoami +acl|dryrun +acl|log -debug -shutdown -flushall -flushdb',
  replication: '+psync +replconf +ping',
  sentinel:
    '&* +multi +slaveof +replicaof +ping +exec +subscribe +config|rewrite +role +publish +info +client|setname +client|kill +script|kill',
} as const;

/** What a client needs to find the primary. */
export const KIT_SENTINEL_CLIENT_RULES =
  '&* +auth +hello +ping +role +subscribe +psubscribe +client|setname +client|id +sentinel|get-master-addr-by-name +sentinel|master +sentinel|masters +sentinel|replicas +sentinel|slaves +sentinel|sentinels';

export function secretGenerationScript(layout: DeploymentLayout): string {
  const { answers } = layout;
  return `#!/bin/sh
# Makes the passwords, keys and certificates in secrets/, beside this file. Run it once, as root, on the target.
# It keeps every file that is there: put your own passwords and certificates there first. ${GENERATED_FILE_NOTICE}
set -eu
umask 077
cd "$(dirname "$0")"
mkdir -p secrets
chmod 700 secrets
cd secrets

# keep FILE COMMAND…: writes what the command prints, unless the file is there.
keep() {
  file=$1
  shift
  if [ -s "$file" ]; then return; fi
  ("$@") >"$file.new"
  mv "$file.new" "$file"
  echo "Made secrets/$file"
}

password() {
  keep "$1.password" openssl rand -hex 24
  if [ "$(grep -c '' "$1.password")" != 1 ] || grep -q '[^A-Za-z0-9+/=_.-]' "$1.password"; then
    echo "secrets/$1.password must be one line of letters, digits and + / = _ . -" >&2
    exit 1
  fi
}
${[
  answers.redis === 'none' ? '' : redisPart(layout),
  answers.mongo === 'none' ? '' : mongoPart(layout),
  answers.tls ? tlsPart(layout) : '',
  layout.platform === 'compose' ? READABLE : '',
].join('')}`;
}

const READABLE = `
# Docker hands a secret over with the rights that it has here, and an application may run as any user. The folder keeps others out.
for file in *-app.password ca.pem; do
  if [ -f "$file" ]; then chmod 644 "$file"; fi
done
`;

function redisPart({ answers: { redis, master } }: DeploymentLayout): string {
  const users = Object.entries(KIT_REDIS_USERS).filter(
    ([name]) => (name !== 'sentinel' || redis === 'sentinel') && (name !== 'replication' || redis !== 'standalone'),
  );
  const copies = 'masteruser replication\nmasterauth "$(cat redis-replication.password)"\n';
  const sentinel = `password sentinel-admin
password sentinel-app
cat >sentinel-logins.conf <<END

requirepass "$(cat sentinel-admin.password)"
user app on #$(digest sentinel-app) ${KIT_SENTINEL_CLIENT_RULES}
sentinel auth-user ${master} sentinel
sentinel auth-pass ${master} "$(cat redis-sentinel.password)"
END
`;
  return `
digest() { tr -d '\\n' <"$1.password" | openssl dgst -sha256 -r | cut -d ' ' -f 1; }

# Redis. The user "default" is the administrator. The application cannot flush, reconfigure or run KEYS.
${['admin', ...users.map(([name]) => name)].map((name) => `password redis-${name}`).join('\n')}
cat >redis-logins.conf <<END

requirepass "$(cat redis-admin.password)"
${users.map(([name, rules]) => `user ${name} on #$(digest redis-${name}) ${rules}`).join('\n')}
${redis === 'standalone' ? '' : copies}END
${redis === 'sentinel' ? sentinel : ''}`;
}

function mongoPart(layout: DeploymentLayout): string {
  return `
# MongoDB. mongo/first-start.js makes the users.
${provisionedMongoUsers(layout)
  .map(({ key }) => `password mongo-${key}`)
  .join('\n')}
${layout.answers.mongo === 'replica-set' ? 'keep mongo.key openssl rand -base64 756\n' : ''}`;
}

function tlsPart(layout: DeploymentLayout): string {
  const { name, site } = layout.answers;
  const namesOf = ({ kind, host }: ProvisionedServer): string =>
    [...new Set([kind === 'nginx' ? site : host, 'localhost', '127.0.0.1'])]
      .map((each) => `${isIP(each) ? 'IP' : 'DNS'}:${each}`)
      .join(',');
  return `
# An authority of your own, and for each server a certificate that lasts a year. Keep ca.key away from the servers.
# To renew one, delete its file, run this script, and restart the server.
new_key() { openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256; }
authority() {
  keep ca.key new_key >&2
  printf '[req]\\ndistinguished_name=name\\n[name]\\n[ca]\\nbasicConstraints=critical,CA:TRUE\\nkeyUsage=critical,keyCertSign\\n' >ca.cnf
  openssl req -x509 -new -key ca.key -config ca.cnf -extensions ca -days 3650 -subj '/O=${name}/CN=${name} authority'
  rm ca.cnf
}
certificate() {
  new_key >"$1.key"
  printf 'subjectAltName=%s\\nextendedKeyUsage=serverAuth,clientAuth\\n' "$2" >"$1.cnf"
  openssl req -new -key "$1.key" -subj "/O=${name}/CN=$1" -out "$1.csr"
  openssl x509 -req -in "$1.csr" -CA ca.pem -CAkey ca.key -CAcreateserial -days 365 -extfile "$1.cnf"
  cat "$1.key"
  rm "$1.key" "$1.cnf" "$1.csr"
}
keep ca.pem authority
${provisionedServersOfKind(layout, 'redis', 'sentinel', 'mongod', 'nginx')
  .map((server) => `keep ${server.name}.pem certificate ${server.name} ${namesOf(server)}`)
  .join('\n')}
`;
}

export const SERVER_START_SCRIPT = `#!/bin/sh
# Hands a server its secrets, then becomes that server. The units and the compose file call it. ${GENERATED_FILE_NOTICE}
#   start.sh redis|sentinel|mongod CONFIGURATION SECRETS RUN DATA PROGRAM…
set -eu
umask 077
kind=$1 configuration=$2 secrets=$3 run=$4 data=$5
shift 5

# Keys go to a folder in memory, where they belong to the server's user: mongod refuses a key that others may read.
for file in "$secrets"/*.pem "$secrets"/*.key; do
  if [ ! -f "$file" ]; then continue; fi
  rm -f "$run/\${file##*/}"
  cat "$file" >"$run/\${file##*/}"
done

# Redis and Sentinel write what they learn into their file, such as who is primary. So it is copied once, and never again.
if [ "$kind" != mongod ]; then
  own="$data/\${configuration##*/}"
  if [ ! -s "$own" ]; then
    cat "$configuration" "$secrets/$kind-logins.conf" >"$own.new"
    mv "$own.new" "$own"
  fi
  configuration=$own
fi

# In a container this runs as root, and the image's own script then changes to that user.
if [ -n "\${SERVER_USER:-}" ]; then chown -R "$SERVER_USER" "$run" "$data"; fi

case $kind in
  redis) exec "$@" "$configuration" ;;
  sentinel) exec "$@" "$configuration" --sentinel ;;
  mongod) exec "$@" --config "$configuration" ;;
esac
`;
